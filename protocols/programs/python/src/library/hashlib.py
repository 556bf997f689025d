"""Cryptographic hashes."""


class _Hash:
    def __init__(self, name: str, data: bytes = b"", *, usedforsecurity: bool = True) -> None:
        self.name, self._data = name.lower(), b""
        self.update(data)

    def update(self, data: bytes, /) -> None:
        if isinstance(data, str):
            raise TypeError("Strings must be encoded before hashing")
        self._data += data

    def digest(self) -> bytes:
        return _digest(self.name, self._data)

    def hexdigest(self) -> str:
        return self.digest().hex()

    def copy(self):
        return _Hash(self.name, self._data)

    @property
    def digest_size(self) -> int:
        return len(_digest(self.name, b""))

    @property
    def block_size(self) -> int:
        return 128 if self.digest_size > 32 else 64


new = _Hash
md5, sha1, sha256, sha512 = [_method(_Hash, name) for name in ("md5", "sha1", "sha256", "sha512")]
