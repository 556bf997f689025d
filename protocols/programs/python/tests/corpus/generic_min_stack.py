from typing import Generic, Optional, TypeVar

T = TypeVar("T")

class MinStack(Generic[T]):
    def __init__(self) -> None:
        self.__items: list[tuple[T, T]] = []
    def __bool__(self) -> bool:
        return bool(self.__items)
    def push(self, x: T) -> "MinStack[T]":
        self.__items.append((x, min(x, self.minimum) if self else x))
        return self
    def pop(self) -> T:
        return self.__items.pop()[0]
    @property
    def minimum(self) -> Optional[T]:
        return self.__items[-1][1] if self else None

s = MinStack[int]().push(5).push(2).push(7).push(1)
while s:
    print("popped", s.pop(), "min now", s.minimum)
