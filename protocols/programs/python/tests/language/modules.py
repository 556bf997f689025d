"""The modules for text, binary data, dates and other kinds of numbers."""

import array, binascii, cmath, csv, fnmatch, graphlib, hashlib, hmac, io, logging, queue, random, re, sys, textwrap, uuid, zlib
import difflib, ipaddress, shlex
from collections import Counter, OrderedDict, defaultdict
from dataclasses import make_dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import ROUND_HALF_UP, Decimal
from fractions import Fraction
from pprint import pprint
from types import MappingProxyType

print([hashlib.new(name, b"milk").hexdigest()[:8] for name in ("md5", "sha1", "sha256", "sha512")], zlib.adler32(b"tea"))
print(binascii.hexlify(hmac.new(b"k", b"m", hashlib.sha256).digest()), uuid.uuid5(uuid.NAMESPACE_DNS, "n1"), uuid.uuid4().version)
print(random.Random("n1").random(), array.array("h", [1, -2]).tobytes(), array.array("f", [0.1]) * 2, dict(MappingProxyType({1: 2})))
token = re.compile(r"(?P<number> \d+(\.\d*)? )  # a comment" "\n" r"| (?P<name> [a-z]\w* )", re.VERBOSE)
print([(found.lastgroup, found.span(), found.groupdict()) for found in token.finditer("x1 = 2.5")])
print(re.subn(r"(\w)(?P<b>\w)\1", r"\g<b>\n\1", "aba cdc ef"), re.escape("a.b c"), fnmatch.filter(["n1.log", "n2.log"], "n[!2].*"))
print(list(graphlib.TopologicalSorter({"c": "ab", "b": "a", "d": ""}).static_order()), textwrap.dedent("  a\n   b\n"))
for attempt in [
    graphlib.TopologicalSorter({1: [2], 2: [3], 3: [1]}).prepare, queue.LifoQueue().get_nowait, lambda: re.compile("a(b"),
    lambda: Decimal("x"), lambda: Decimal(1) / 0, lambda: Fraction(3, 4) / 0, lambda: date(2023, 2, 29),
]:  # fmt: skip
    try:
        attempt()
    except Exception as error:
        print(repr(error))
table = csv.DictWriter(buffer := io.StringIO(), ["a", "b"])
table.writeheader(), table.writerows([{"a": 'x,"y"'}])
logging.basicConfig(stream=sys.stdout, level="INFO")
logging.getLogger("raft.log").info("%r", buffer.getvalue()), logging.debug("hidden")
moment = datetime.strptime("3 Mar 2024 11:05 PM -0330", "%d %b %Y %I:%M %p %z")
print(repr(moment), moment.astimezone(timezone.utc), moment.timestamp(), date(2024, 1, 1) - moment.date(), repr(time(0, 0)))
print(datetime.combine(date.max, time(9)), datetime.fromtimestamp(1.5, timezone.utc), divmod(timedelta(1), timedelta(hours=7)))
print(Decimal("2.675").quantize(Decimal(".01"), ROUND_HALF_UP), Decimal(0.1), -Decimal("0.0"), Fraction("-1.5") ** -2, round(Fraction(5, 2)))
print(cmath.sqrt(-4), cmath.exp(1j * cmath.pi), (1 + 2j) ** 3, -1j, {1j, 1, -1j, 2 + 1j}, f"{1 / 3j:.2f}", abs(3 + 4j))
entry = make_dataclass("Entry", ["term", "value"])(1, list(range(5)))
pprint([Counter("abracadabra"), OrderedDict(b=1, a=2), defaultdict(list, b=[1], a=[2]), entry], width=29)
network = ipaddress.ip_network("10.1.2.3/22", strict=False)
print(network, network.netmask, ipaddress.ip_address("10.1.3.255") + 1 in network, list(network.subnets()), next(network.hosts()))
print(difflib.SequenceMatcher(None, "qabxcd", "abycdf").get_opcodes(), difflib.get_close_matches("leder", ["leader", "ledger", "x"]))
print(shlex.split(r"""put 'a b' "" c\ d "e\"\f" """), 977.25762939453125, 5e-324, 1e23, 1e16, 1e15, 2.0**-44)
