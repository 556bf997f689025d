from collections import ChainMap
from contextlib import contextmanager

class Symbols:
    def __init__(self):
        self.env = ChainMap()

    @contextmanager
    def scope(self, **names):
        self.env = self.env.new_child(names)
        try:
            yield self.env
        finally:
            self.env = self.env.parents

table = Symbols()
with table.scope(x="int", f="func"):
    with table.scope(x="str") as inner:
        inner["y"] = "bool"
        print(sorted(inner.items()), len(inner.maps))
    print(table.env["x"], table.env.get("y", "undeclared"))
