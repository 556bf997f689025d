"""The operators as functions."""

abs, index = abs, _index


def add(a, b, /):
    return a + b


def sub(a, b, /):
    return a - b


def mul(a, b, /):
    return a * b


def matmul(a, b, /):
    return a @ b


def truediv(a, b, /):
    return a / b


def floordiv(a, b, /):
    return a // b


def mod(a, b, /):
    return a % b


def pow(a, b, /):
    return a ** b


def lshift(a, b, /):
    return a << b


def rshift(a, b, /):
    return a >> b


def and_(a, b, /):
    return a & b


def or_(a, b, /):
    return a | b


def xor(a, b, /):
    return a ^ b


def eq(a, b, /):
    return a == b


def ne(a, b, /):
    return a != b


def lt(a, b, /):
    return a < b


def le(a, b, /):
    return a <= b


def gt(a, b, /):
    return a > b


def ge(a, b, /):
    return a >= b


def is_(a, b, /):
    return a is b


def is_not(a, b, /):
    return a is not b


def concat(a, b, /):
    return a + b


def neg(a, /):
    return -a


def pos(a, /):
    return +a


def invert(a, /):
    return ~a


def not_(a, /):
    return not a


def truth(a, /):
    return bool(a)


def contains(a, b, /):
    return b in a


def getitem(a, b, /):
    return a[b]


def countOf(a, b, /):
    return list(a).count(b)


def indexOf(a, b, /):
    return list(a).index(b)


def iadd(a, b, /):
    a += b
    return a


def isub(a, b, /):
    a -= b
    return a


def imul(a, b, /):
    a *= b
    return a


def ior(a, b, /):
    a |= b
    return a


def iand(a, b, /):
    a &= b
    return a


def setitem(a, b, c, /):
    a[b] = c


def delitem(a, b, /):
    del a[b]


class itemgetter:
    _get = staticmethod(getitem)

    def __init__(self, key, /, *others) -> None:
        self._keys = (key, *others)

    def __call__(self, obj, /):
        keys = self._keys
        return self._get(obj, keys[0]) if len(keys) == 1 else tuple([self._get(obj, key) for key in keys])


class attrgetter(itemgetter):
    def _get(self, obj, path: str):
        for name in path.split("."):
            obj = getattr(obj, name)
        return obj


class methodcaller:
    def __init__(self, name: str, /, *args, **keywords) -> None:
        self._name, self._args, self._keywords = name, args, keywords

    def __call__(self, obj, /):
        return getattr(obj, self._name)(*self._args, **self._keywords)


# CPython's versions are native, so they do not turn into methods when a class stores them.
globals().update({name: staticmethod(value) for name, value in globals().items() if type(value) is _function})
