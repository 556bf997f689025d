"""Queues for a single thread. An operation that would wait for another thread is refused."""

import heapq as _heapq
from collections import deque as _deque


class Empty(Exception):
    pass


class Full(Exception):
    pass


def _give_up(error: type, block: bool, timeout: float | None) -> None:
    if block and timeout is None:
        _unsupported("waiting on a queue for another thread")
    raise error


class Queue:
    __class_getitem__ = classmethod(_GenericAlias)
    _storage, _add, _remove = _deque, _deque.append, _deque.popleft

    def __init__(self, maxsize: int = 0) -> None:
        self.maxsize, self.queue, self.unfinished_tasks = maxsize, self._storage(), 0

    def qsize(self) -> int:
        return len(self.queue)

    def empty(self) -> bool:
        return not self.queue

    def full(self) -> bool:
        return 0 < self.maxsize <= len(self.queue)

    def put(self, item, block: bool = True, timeout: float | None = None) -> None:
        if self.full():
            _give_up(Full, block, timeout)
        type(self)._add(self.queue, item)
        self.unfinished_tasks += 1

    def get(self, block: bool = True, timeout: float | None = None):
        return type(self)._remove(self.queue) if self.queue else _give_up(Empty, block, timeout)

    def put_nowait(self, item) -> None:
        self.put(item, False)

    def get_nowait(self):
        return self.get(False)

    def task_done(self) -> None:
        if not self.unfinished_tasks:
            raise ValueError("task_done() called too many times")
        self.unfinished_tasks -= 1

    def join(self) -> None:
        if self.unfinished_tasks:
            _unsupported("waiting on a queue for another thread")


class LifoQueue(Queue):
    _storage, _add, _remove = list, list.append, list.pop


class PriorityQueue(Queue):
    _storage, _add, _remove = list, _heapq.heappush, _heapq.heappop


class SimpleQueue(Queue):
    pass
