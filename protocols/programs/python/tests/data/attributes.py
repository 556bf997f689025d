"""Prints the attributes of every library module and class. The test defines `MODULES` and `OWN_ONLY`."""

import sys


async def coroutine():
    pass


def show(owner, value, with_dunders):
    names = [name for name in dir(value) if name[0] != "_" or with_dunders and name.endswith("__")]
    if OWN_ONLY and hasattr(value, "__all__"):
        names = [name for name in names if name in value.__all__]
    if OWN_ONLY and with_dunders and isinstance(value, type) and value is not object:
        names = [name for name in names if name not in dir(value.__base__) and "abstractmethod" not in name]
    print(f"{owner}:", *names)


for module_name in ["builtins", *MODULES]:
    module = sys.modules[module_name]
    show(module_name, module, module_name == "builtins")
    for name, cls in vars(module).items():
        if isinstance(cls, type) and name == cls.__name__ and name[0] != "_":
            show(f"{module_name}.{name}", cls, module_name == "builtins")

pending = coroutine()
pending.close()
for value in [None, show, len, show.__get__(1), pending, (x for x in ()), iter([]), {}.keys(), {}.values(), {}.items()]:
    show(f"builtins.{type(value).__name__}", type(value), True)
