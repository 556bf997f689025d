"""Binary search in sorted sequences."""


def _search(a, x, lo: int, hi: int | None, key, after_equals: bool) -> int:
    if lo < 0:
        raise ValueError("lo must be non-negative")
    if hi is None:
        hi = len(a)
    while lo < hi:
        middle = (lo + hi) // 2
        item = a[middle] if key is None else key(a[middle])
        if not x < item if after_equals else item < x:
            lo = middle + 1
        else:
            hi = middle
    return lo


def bisect_left(a, x, lo: int = 0, hi: int | None = None, *, key=None) -> int:
    return _search(a, x, lo, hi, key, False)


def bisect_right(a, x, lo: int = 0, hi: int | None = None, *, key=None) -> int:
    return _search(a, x, lo, hi, key, True)


def insort_left(a, x, lo: int = 0, hi: int | None = None, *, key=None) -> None:
    a.insert(_search(a, x if key is None else key(x), lo, hi, key, False), x)


def insort_right(a, x, lo: int = 0, hi: int | None = None, *, key=None) -> None:
    a.insert(_search(a, x if key is None else key(x), lo, hi, key, True), x)


bisect, insort = bisect_right, insort_right
