// Code and tables may scroll sideways, so the keyboard must be able to reach them.
for (const element of document.querySelectorAll('main pre > code, main .table-wrapper')) element.tabIndex = 0;
