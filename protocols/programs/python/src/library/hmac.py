"""Keyed hashes, as defined in RFC 2104."""

from hashlib import _Hash


class HMAC(_Hash):
    def __init__(self, key: bytes, msg: bytes | None = None, digestmod="") -> None:
        super().__init__(digestmod().name if callable(digestmod) else digestmod, msg or b"")
        self._key = (_Hash(self.name, key).digest() if len(key) > self.block_size else key).ljust(self.block_size, b"\0")

    def digest(self) -> bytes:
        result = self._data
        for pad in 0x36, 0x5C:
            result = _digest(self.name, bytes([byte ^ pad for byte in self._key]) + result)
        return result

    def copy(self):
        return HMAC(self._key, self._data, self.name)


new = HMAC


def digest(key: bytes, msg: bytes, digest) -> bytes:
    return HMAC(key, msg, digest).digest()


def compare_digest(a, b, /) -> bool:
    return a == b
