"""Checksums. There is no compression."""


def _remainder(byte: int) -> int:
    for _ in range(8):
        byte = byte >> 1 ^ (byte & 1) * 0xEDB88320
    return byte


# The remainder is linear, so each bit doubles the table.
_TABLE = [0]
while len(_TABLE) < 256:
    _TABLE += list(map(_remainder(len(_TABLE)).__xor__, _TABLE))


def crc32(data: bytes, value: int = 0, /) -> int:
    value = ~value & 0xFFFFFFFF
    for byte in b"".join([data]):
        value = value >> 8 ^ _TABLE[value & 255 ^ byte]
    return value ^ 0xFFFFFFFF


def adler32(data: bytes, value: int = 1, /) -> int:
    high, low = divmod(value, 1 << 16)
    for byte in b"".join([data]):
        low += byte
        high += low
    return high % 65521 << 16 | low % 65521
