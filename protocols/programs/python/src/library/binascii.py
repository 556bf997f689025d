"""Hexadecimal encoding and CRC-32."""

from zlib import crc32


class Error(ValueError):
    pass


def hexlify(data: bytes, sep: str | bytes = "", bytes_per_sep: int = 1) -> bytes:
    return data.hex(sep if isinstance(sep, str) else sep.decode(), bytes_per_sep).encode()


def unhexlify(hexstr: str | bytes, /) -> bytes:
    text = hexstr if isinstance(hexstr, str) else hexstr.decode()
    if len(text) % 2 or text.lower().strip("0123456789abcdef"):
        raise Error("Odd-length string" if len(text) % 2 else "Non-hexadecimal digit found")
    return bytes.fromhex(text)
