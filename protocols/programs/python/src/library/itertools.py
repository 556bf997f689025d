"""Iterator building blocks, written as generators."""


class count:
    """A class rather than a generator, so that a counter in a node's state can be copied and printed."""

    def __init__(self, start=0, step=1) -> None:
        self._next, self._step = start, step

    def __iter__(self):
        return self

    def __next__(self):
        value = self._next
        self._next = value + self._step
        return value

    def __repr__(self) -> str:
        return f"count({self._next!r})" if self._step == 1 else f"count{self._next, self._step}"


def cycle(iterable, /):
    seen = []
    for item in iterable:
        seen.append(item)
        yield item
    while seen:
        yield from seen


def repeat(object, times: int | None = None):
    return (object for _ in range(1 << 62 if times is None else times))


def accumulate(iterable, func=None, *, initial=None):
    items = iter(iterable)
    total = next(items, _MISSING) if initial is None else initial
    if total is not _MISSING:
        yield total
        for item in items:
            total = total + item if func is None else func(total, item)
            yield total


def chain(*iterables):
    return chain.from_iterable(iterables)


chain.from_iterable = lambda iterables: (item for iterable in iterables for item in iterable)


def compress(data, selectors):
    return (item for item, selected in zip(data, selectors) if selected)


def dropwhile(predicate, iterable, /):
    is_dropping = True
    return (item for item in iterable if not (is_dropping := is_dropping and predicate(item)))


def takewhile(predicate, iterable, /):
    for item in iterable:
        if not predicate(item):
            return
        yield item


def filterfalse(predicate, iterable, /):
    return (item for item in iterable if not (item if predicate is None else predicate(item)))


def starmap(function, iterable, /):
    return (function(*args) for args in iterable)


def islice(iterable, /, *bounds: int | None):
    bounds = slice(*bounds)
    start, stop, step = bounds.start or 0, 1 << 62 if bounds.stop is None else bounds.stop, bounds.step
    if min(start, stop) < 0:
        subject = "Stop argument" if stop == -1 else "Indices"
        raise ValueError(f"{subject} for islice() must be None or an integer: 0 <= x <= sys.maxsize.")
    if step is not None and step < 1:
        raise ValueError("Step for islice() must be a positive integer or None.")
    wanted = range(start, stop, step or 1)
    return (item for index, item in zip(range(max(start, stop)), iterable) if index in wanted)


def pairwise(iterable, /):
    items = iter(iterable)
    previous = next(items, None)
    for item in items:
        yield previous, item
        previous = item


def groupby(iterable, key=None):
    source = ((item if key is None else key(item), item) for item in iterable)
    ahead, current = [], 0

    def peek() -> list:
        if not ahead and (entry := next(source, None)):
            ahead.append(entry)
        return ahead

    def group(number: int, label):
        while number == current and peek() and ahead[0][0] in (label,):
            yield ahead.pop()[1]

    while peek():
        label = ahead[0][0]
        yield label, group(current, label)
        list(group(current, label))
        current += 1


def tee(iterable, n: int = 2, /) -> tuple:
    source, queues = iter(iterable), [_deque() for _ in range(n)]

    def follow(own):
        while own or (item := next(source, _MISSING)) is not _MISSING:
            for queue in () if own else queues:
                queue.append(item)
            yield own.popleft()

    return tuple(map(follow, queues))


def zip_longest(*iterables, fillvalue=None):
    for row in zip(*[chain(iterable, repeat(_MISSING)) for iterable in iterables]):
        if all(item is _MISSING for item in row):
            return
        yield tuple([fillvalue if item is _MISSING else item for item in row])


def product(*iterables, repeat: int = 1):
    def extended(prefixes, pool: tuple):
        return (prefix + (item,) for prefix in prefixes for item in pool)

    rows = iter([()])
    for pool in list(map(tuple, iterables)) * repeat:
        rows = extended(rows, pool)
    return rows


def _selections(iterable, length: int, remainder, needs_enough: bool):
    """Picks `length` items in turn. `remainder(pool, index)` gives the choices after picking `pool[index]`."""

    def extend(prefix: tuple, pool: tuple, missing: int):
        if missing == 1:
            for item in pool:
                yield prefix + (item,)
        elif len(pool) >= missing or not needs_enough:
            for index, item in enumerate(pool):
                yield from extend(prefix + (item,), remainder(pool, index), missing - 1)

    if length < 0:
        raise ValueError("r must be non-negative")
    return extend((), tuple(iterable), length) if length else iter([()])


def permutations(iterable, r: int | None = None):
    items = tuple(iterable)
    return _selections(items, len(items) if r is None else r, lambda pool, index: pool[:index] + pool[index + 1 :], True)


def combinations(iterable, r: int):
    return _selections(iterable, r, lambda pool, index: pool[index + 1 :], True)


def combinations_with_replacement(iterable, r: int):
    return _selections(iterable, r, lambda pool, index: pool[index:], False)
