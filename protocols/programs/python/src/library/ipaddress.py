"""IPv4 addresses and networks."""

from functools import total_ordering as _total_ordering


class AddressValueError(ValueError):
    pass


@_total_ordering
class _Value:
    version, max_prefixlen = 4, 32

    def __eq__(self, other) -> bool:
        return type(other) is type(self) and self._key == other._key

    def __lt__(self, other) -> bool:
        return self._key < other._key if type(other) is type(self) else NotImplemented

    def __hash__(self) -> int:
        return hash(self._key)

    def __repr__(self) -> str:
        return f"{type(self).__name__}('{self}')"


def _number(address, written, kind: str) -> int:
    if isinstance(address, int):
        return address if 0 <= address < 1 << 32 else _unsupported("an address outside IPv4")
    octets = list(map(str, address)) if isinstance(address, bytes) else str(address).split(".")
    if ":" in octets[0] or len(octets) == 16:
        _unsupported("IPv6")
    if len(octets) != 4 or not all(octet.isdigit() and octet == str(int(octet) & 255) for octet in octets):
        raise AddressValueError(f"{written!r} does not appear to be an IPv4 or IPv6 {kind}")
    return int.from_bytes(map(int, octets))


class IPv4Address(_Value):
    def __init__(self, address) -> None:
        self._key = _number(address, address, "address")

    @property
    def packed(self) -> bytes:
        return self._key.to_bytes(4)

    def __int__(self) -> int:
        return self._key

    def __add__(self, offset: int):
        return IPv4Address(self._key + offset)

    def __sub__(self, offset: int):
        return self + -offset

    def __str__(self) -> str:
        return ".".join(map(str, self.packed))

    def __format__(self, spec: str) -> str:
        return format(str(self), spec) if spec[-1:] in "s" else _unsupported(f"the format {spec!r} for an address")


class IPv4Network(_Value):
    def __init__(self, address, strict: bool = True) -> None:
        first, length = address if isinstance(address, tuple) else f"{address}/32".split("/")[:2]
        first = _number(first, address, "network")
        if not str(length).isdigit() or int(length) > 32:
            _unsupported(f"the netmask {length!r}")
        self.prefixlen, self.num_addresses = int(length), (size := 1 << 32 - int(length))
        if strict and first % size:
            raise ValueError(f"{IPv4Address(first)}/{length} has host bits set")
        self._key, self._span = (first & -size, self.prefixlen), range(first & -size, (first & -size) + size)
        self.network_address, self.broadcast_address = self[0], self[-1]
        self.netmask, self.hostmask = IPv4Address(2**32 - size), IPv4Address(size - 1)

    def __getitem__(self, index: int) -> IPv4Address:
        return IPv4Address(self._span[index])

    def __contains__(self, address) -> bool:
        return isinstance(address, IPv4Address) and address._key in self._span

    def __str__(self) -> str:
        return f"{self[0]}/{self.prefixlen}"

    def hosts(self):
        return map(IPv4Address, self._span[1:-1] or self._span)

    def overlaps(self, other) -> bool:
        return self[0] in other or other[0] in self

    def subnet_of(self, other) -> bool:
        return self[0] in other and self[-1] in other

    def subnets(self, prefixlen_diff: int = 1, new_prefix: int | None = None):
        length = min(32, new_prefix or self.prefixlen + prefixlen_diff)
        return (IPv4Network((first, length)) for first in self._span[:: 1 << 32 - length])


ip_address, ip_network = IPv4Address, IPv4Network
