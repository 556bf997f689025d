from contextlib import suppress

class Ring:
    __slots__ = ("buf", "head", "size")

    def __init__(self, n):
        self.buf = [None] * n
        self.head = self.size = 0
    def put(self, x):
        if self.size == len(self.buf):
            raise OverflowError
        self.buf[(self.head + self.size) % len(self.buf)] = x
        self.size += 1
    def __iter__(self):
        return self
    def __next__(self):
        if not self.size:
            raise StopIteration
        x = self.buf[self.head]
        self.head = (self.head + 1) % len(self.buf)
        self.size -= 1
        return x

r = Ring(4)
for word in ("abc", "defghi"):
    with suppress(OverflowError):
        for c in word:
            r.put(c)
    print(r.buf, list(r))
