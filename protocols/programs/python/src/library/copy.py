"""Shallow and deep copies."""

_ATOMS = {_NoneType, bool, int, float, str, bytes, range, slice, property, _function, _builtin_function_or_method, _ellipsis}


def copy(x):
    cls = type(x)
    if cls in (list, dict, set, bytearray):
        return x.copy()
    if cls in _ATOMS or cls in (tuple, frozenset) or isinstance(x, type):
        return x
    if _special(x, "__copy__"):
        return x.__copy__()
    return _rebuild(x, lambda part, memo: part, {})


def deepcopy(x, memo: dict | None = None):
    cls = type(x)
    if cls in _ATOMS or isinstance(x, type):
        return x
    if memo is None:
        memo = {}
    if id(x) in memo:
        return memo[id(x)]
    if cls is list:
        result = memo[id(x)] = []
        for item in x:
            result.append(deepcopy(item, memo))
    elif cls is dict:
        result = memo[id(x)] = {}
        for key in x:
            result[deepcopy(key, memo)] = deepcopy(x[key], memo)
    elif cls is tuple:
        items = [deepcopy(item, memo) for item in x]
        result = memo.setdefault(id(x), x if list(map(id, items)) == list(map(id, x)) else tuple(items))
    else:
        result = memo[id(x)] = x.__deepcopy__(memo) if _special(x, "__deepcopy__") else _rebuild(x, deepcopy, memo)
    return result


def _rebuild(x, duplicate, memo: dict):
    cls = type(x)
    for hook in "__reduce__", "__reduce_ex__", "__getnewargs__":
        if _special(x, hook):
            _unsupported(f"copying an object that has {hook}")
    if cls is _method:
        return _method(x.__func__, duplicate(x.__self__, memo))
    if isinstance(x, (tuple, frozenset)):
        result = _allocate(cls, [duplicate(item, memo) for item in x])
    elif isinstance(x, (int, float, str, bytes)):
        result = _allocate(cls, x)
    else:
        result = cls.__new__(cls, *x.args) if isinstance(x, BaseException) else cls.__new__(cls)
    memo[id(x)] = result
    state = x.__getstate__() if _special(x, "__getstate__") else _attributes(x)
    if _special(x, "__setstate__"):
        result.__setstate__(duplicate(state, memo))
    elif state:
        _attributes(result).update(duplicate(state, memo))
    if isinstance(x, dict):
        for key, value in x.items():
            result[duplicate(key, memo)] = duplicate(value, memo)
    elif isinstance(x, _deque):
        _deque.__init__(result, duplicate(list(x), memo), x.maxlen)
    elif isinstance(x, (list, set)):
        (list.extend if isinstance(x, list) else set.update)(result, duplicate(list(x), memo))
    return result


_shortcut(copy, "copy")
_shortcut(deepcopy, "deepcopy", deepcopy)
