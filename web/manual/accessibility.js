// Code and tables may scroll sideways, so the keyboard must be able to reach them.
for (const element of document.querySelectorAll('main pre > code, main .table-wrapper')) element.tabIndex = 0;

// mdBook's sidebar toggle is a label, which has no role and cannot take the focus.
const toggle = document.getElementById('mdbook-sidebar-toggle');
toggle.setAttribute('role', 'button');
toggle.tabIndex = 0;
toggle.addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' && event.key !== ' ') return;
  event.preventDefault();
  toggle.click();
});
