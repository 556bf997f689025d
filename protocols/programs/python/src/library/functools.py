"""Functions that take or return functions."""

from collections import namedtuple as _namedtuple

_CacheInfo = _namedtuple("CacheInfo", "hits misses maxsize currsize")


def update_wrapper(wrapper, wrapped):
    is_native = type(wrapped) is _builtin_function_or_method
    for name in ("__name__",) if is_native else ("__module__", "__name__", "__qualname__", "__doc__"):
        if hasattr(wrapped, name):
            setattr(wrapper, name, getattr(wrapped, name))
    wrapper.__dict__.update(_attributes(wrapped) or {})
    wrapper.__wrapped__ = wrapped
    return wrapper


def wraps(wrapped):
    return lambda wrapper: update_wrapper(wrapper, wrapped)


def reduce(function, iterable, initial=_MISSING, /):
    items = iter(iterable)
    result = next(items, _MISSING) if initial is _MISSING else initial
    if result is _MISSING:
        raise TypeError("reduce() of empty iterable with no initial value")
    for item in items:
        result = function(result, item)
    return result


class partial:
    def __init__(self, func, /, *args, **keywords) -> None:
        if type(func) is partial:
            func, args, keywords = func.func, func.args + args, func.keywords | keywords
        self.func, self.args, self.keywords = func, args, keywords

    def __call__(self, /, *args, **keywords):
        return self.func(*self.args, *args, **self.keywords | keywords)

    def __repr__(self) -> str:
        parts = [*map(repr, (self.func, *self.args)), *[f"{name}={value!r}" for name, value in self.keywords.items()]]
        return f"functools.partial({', '.join(parts)})"


def partialmethod(func, /, *fixed, **defaults):
    return lambda self, /, *args, **keywords: func(self, *fixed, *args, **defaults | keywords)


def lru_cache(maxsize=128, typed: bool = False):
    if callable(maxsize):
        return _memoize(maxsize, 128, typed)
    return lambda function: _memoize(function, maxsize, typed)


def cache(function, /):
    return _memoize(function, None, False)


def _memoize(function, maxsize: int | None, typed: bool):
    results, hits, misses = {}, 0, 0
    # A bounded cache inserts each hit again, so its first key is the least recently used.
    look_up = results.get if maxsize is None else results.pop

    def wrapper(*args, **keywords):
        nonlocal hits, misses
        key = (*args, _MISSING, *keywords.items()) if keywords else args
        if typed:
            key += (*map(type, args), *map(type, keywords.values()))
        elif len(key) == 1 and type(key[0]) is int:
            key = key[0]
        result = look_up(key, _MISSING)
        if result is _MISSING:
            misses += 1
            result = function(*args, **keywords)
        else:
            hits += 1
        results[key] = result
        if maxsize is not None and len(results) > maxsize:
            del results[next(iter(results))]
        return result

    def cache_clear() -> None:
        nonlocal hits, misses
        results.clear()
        hits = misses = 0

    update_wrapper(wrapper, function).cache_clear = cache_clear
    wrapper.cache_info = lambda: _CacheInfo(hits, misses, maxsize, len(results))
    wrapper.cache_parameters = lambda: {"maxsize": maxsize, "typed": typed}
    return wrapper


class cached_property:
    def __init__(self, func) -> None:
        self.func = func

    def __set_name__(self, owner: type, name: str) -> None:
        self.attrname = name

    def __get__(self, instance, owner: type | None = None):
        return self if instance is None else instance.__dict__.setdefault(self.attrname, self.func(instance))


def total_ordering(cls: type) -> type:
    names = "__lt__", "__le__", "__gt__", "__ge__"
    defined = [name for name in names if getattr(cls, name) is not getattr(object, name)]
    if not defined:
        raise ValueError("must define at least one ordering operation: < > <= >=")
    for name in names:
        if name not in defined:
            setattr(cls, name, _derive_comparison(name, defined[0]))
    return cls


def _derive_comparison(name: str, root: str):
    is_opposite, allows_equal = ("l" in name) != ("l" in root), "e" in name

    def method(self, other):
        result = getattr(type(self), root)(self, other)
        if result is NotImplemented:
            return result
        result = bool(result) != is_opposite
        if allows_equal == (("e" in root) != is_opposite):
            return result
        return (result or self == other) if allows_equal else (result and self != other)

    return method


@total_ordering
class _Key:
    def __init__(self, compare, obj) -> None:
        self.compare, self.obj = compare, obj

    def __lt__(self, other) -> bool:
        return self.compare(self.obj, other.obj) < 0

    def __eq__(self, other) -> bool:
        return self.compare(self.obj, other.obj) == 0


def cmp_to_key(mycmp):
    return lambda obj: _Key(mycmp, obj)


def _dispatch_on(position: int, default):
    registry = {object: default}

    def dispatch(cls: type):
        matches = [base for base in (*cls.__mro__, *registry) if base in registry and issubclass(cls, base)]
        return registry[reduce(lambda best, base: base if issubclass(base, best) else best, matches)]

    def register(cls, func=None):
        if type(cls) is _function:
            cls, func = next(iter(cls.__annotations__.values())), cls
        if func is None:
            return partial(register, cls)
        if isinstance(cls, str):
            _unsupported("singledispatch on an annotation that is a string")
        registry.update(dict.fromkeys(getattr(cls, "__args__", [_NoneType if cls is None else cls]), func))
        return func

    wrapper = update_wrapper(lambda *args, **keywords: dispatch(type(args[position]))(*args, **keywords), default)
    wrapper.register, wrapper.dispatch, wrapper.registry = register, dispatch, registry
    return wrapper


singledispatch, singledispatchmethod = partial(_dispatch_on, 0), partial(_dispatch_on, 1)
