"""Universally unique identifiers. Random ones come from the host, so they repeat with the run."""


class UUID:
    def __init__(self, hex: str | None = None, bytes: bytes | None = None, *, int=None, version=None) -> None:
        self.int = _number(hex if bytes is None else bytes.hex()) if int is None else int
        if version:
            self.int = self.int & ~(15 << 76 | 3 << 62) | version << 76 | 2 << 62
        self.hex = f"{self.int:032x}"

    @property
    def bytes(self) -> bytes:
        return self.int.to_bytes(16)

    @property
    def version(self) -> int | None:
        return self.int >> 76 & 15 if self.int >> 62 & 3 == 2 else None

    def __str__(self) -> str:
        return "-".join([self.hex[:8], self.hex[8:12], self.hex[12:16], self.hex[16:20], self.hex[20:]])

    def __repr__(self) -> str:
        return f"UUID('{self}')"

    def __int__(self) -> int:
        return self.int

    def __hash__(self) -> int:
        return hash(self.int)

    def __eq__(self, other) -> bool:
        return isinstance(other, UUID) and self.int == other.int

    def __lt__(self, other) -> bool:
        return self.int < other.int if isinstance(other, UUID) else NotImplemented

    def __le__(self, other) -> bool:
        return self == other or self < other


def _number(text: str) -> int:
    digits = text.removeprefix("urn:uuid:").strip("{}").replace("-", "")
    if len(digits) != 32:
        raise ValueError("badly formed hexadecimal UUID string")
    return int(digits, 16)


NAMESPACE_DNS, NAMESPACE_URL, NAMESPACE_OID = [UUID(f"6ba7b81{n}-9dad-11d1-80b4-00c04fd430c8") for n in range(3)]


def uuid3(namespace: UUID, name: str) -> UUID:
    return UUID(bytes=_digest("md5", namespace.bytes + name.encode()), version=3)


def uuid4() -> UUID:
    return UUID(int=sum([_random_word() << shift for shift in range(0, 128, 32)]), version=4)


def uuid5(namespace: UUID, name: str) -> UUID:
    return UUID(bytes=_digest("sha1", namespace.bytes + name.encode())[:16], version=5)
