"""Files in memory."""


class _Buffer:
    def __init__(self, initial_value=None, newline: str | None = "\n") -> None:
        if newline != "\n":
            _unsupported("newline translation in io.StringIO")
        self._data, self._position, self.closed = initial_value or self._NEWLINE[:0], 0, False

    def getvalue(self):
        if self.closed:
            raise ValueError("I/O operation on closed file")
        return self._data

    def write(self, data, /) -> int:
        start, end = self._position, self._position + len(data)
        self._data, self._position = self.getvalue()[:start].ljust(start, self._ZERO) + data + self._data[end:], end
        return len(data)

    def writelines(self, lines, /) -> None:
        for line in lines:
            self.write(line)

    def read(self, size: int | None = -1, /):
        data = self.getvalue()[self._position : None if size is None or size < 0 else self._position + size]
        self._position += len(data)
        return data

    def readline(self):
        end = self._data.find(self._NEWLINE, self._position)
        return self.read(None if end < 0 else end + 1 - self._position)

    def readlines(self) -> list:
        return list(self)

    def tell(self) -> int:
        return self._position

    def seek(self, offset: int, whence: int = 0, /) -> int:
        self._position = max(0, offset + (0, self._position, len(self._data))[whence])
        return self._position

    def truncate(self, size: int | None = None, /) -> int:
        size = self._position if size is None else size
        self._data = self._data[:size]
        return size

    def flush(self) -> None:
        pass

    def close(self) -> None:
        self.closed = True

    def __next__(self):
        if line := self.readline():
            return line
        raise StopIteration

    def __iter__(self):
        return self

    __enter__ = __iter__

    def __exit__(self, *details) -> None:
        self.close()


class StringIO(_Buffer):
    _NEWLINE, _ZERO = "\n", "\0"


class BytesIO(_Buffer):
    _NEWLINE, _ZERO = b"\n", b"\0"
