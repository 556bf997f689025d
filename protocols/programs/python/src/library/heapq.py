"""Binary min-heaps in lists. Items end up in the same positions as under CPython."""


def _rise(heap: list, item, index: int, top: int) -> None:
    while index > top and item < heap[parent := (index - 1) >> 1]:
        heap[index] = heap[parent]
        index = parent
    heap[index] = item


def _settle(heap: list, item, top: int) -> None:
    """Moves the hole at `top` down to a leaf, and lets the item rise from there."""
    index, last = top, len(heap) - 1
    while (child := 2 * index + 1) <= last:
        if child < last and not heap[child] < heap[child + 1]:
            child += 1
        heap[index] = heap[child]
        index = child
    _rise(heap, item, index, top)


def heappush(heap: list, item, /) -> None:
    heap.append(item)
    _rise(heap, item, len(heap) - 1, 0)


def heappop(heap: list, /):
    if not heap:
        raise IndexError("index out of range")
    last = heap.pop()
    return heapreplace(heap, last) if heap else last


def heapreplace(heap: list, item, /):
    if not heap:
        raise IndexError("index out of range")
    smallest = heap[0]
    _settle(heap, item, 0)
    return smallest


def heappushpop(heap: list, item, /):
    return heapreplace(heap, item) if heap and heap[0] < item else item


def heapify(heap: list, /) -> None:
    for index in reversed(range(len(heap) // 2)):
        _settle(heap, heap[index], index)


def nsmallest(n: int, iterable, key=None) -> list:
    return sorted(iterable, key=key)[: max(n, 0)]


def nlargest(n: int, iterable, key=None) -> list:
    return sorted(iterable, key=key, reverse=True)[: max(n, 0)]


def merge(*iterables, key=None, reverse: bool = False):
    sources, heads, ranks = list(map(iter, iterables)), {}, {}

    def advance(source: int) -> None:
        head = heads[source] = next(sources[source], _MISSING)
        if head is _MISSING:
            ranks.pop(source, None)
        else:
            ranks[source] = head if key is None else key(head)

    for source in range(len(sources)):
        advance(source)
    while ranks:
        source = (max if reverse else min)(ranks, key=ranks.get)
        yield heads[source]
        advance(source)
