"""Base64, as defined in RFC 4648."""

from binascii import Error as _Error

_LETTERS = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"


def b64encode(s: bytes, altchars: bytes | None = None) -> bytes:
    bits, alphabet = "".join([f"{byte:08b}" for byte in b"".join([s])]), _LETTERS + (altchars or b"+/")
    codes = [alphabet[int(bits[start : start + 6].ljust(6, "0"), 2)] for start in range(0, len(bits), 6)]
    return bytes(codes) + b"=" * (-len(codes) % 4)


def b64decode(s: bytes | str, altchars: bytes | None = None) -> bytes:
    data, alphabet = s.encode() if isinstance(s, str) else s, list(_LETTERS + (altchars or b"+/"))
    bits = "".join([f"{alphabet.index(code):06b}" for code in data.split(b"=")[0] if code in alphabet])
    if min(data.count(b"="), 2) < -len(bits) // 6 % 4:
        raise _Error("Incorrect padding")
    return bytes([int(bits[start : start + 8], 2) for start in range(0, len(bits) - 7, 8)])


def urlsafe_b64encode(s: bytes) -> bytes:
    return b64encode(s, b"-_")


def urlsafe_b64decode(s: bytes | str) -> bytes:
    return b64decode(s, b"-_")
