# ruff: noqa: F401
try:
    from no_such_package.colours import red
except ModuleNotFoundError as error:
    print(error)


def load():
    try:
        import no_such_package as fast
    except ImportError:
        import json as fast
    return fast.dumps([1])


print(load(), load())
try:
    from . import sibling
except ImportError:
    try:
        from ...parent.sibling import name
    except ImportError as error:
        print(type(error).__name__)
