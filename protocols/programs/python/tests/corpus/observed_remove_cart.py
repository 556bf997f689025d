import itertools

class Cart:
    tags = itertools.count(1)

    def __init__(self):
        self.live = set()
    def add(self, item):
        return self.apply({"add": (item, next(Cart.tags))})
    def remove(self, item):
        return self.apply({"remove": {e for e in self.live if e[0] == item}})
    def apply(self, op):
        match op:
            case {"add": entry}:
                self.live.add(entry)
            case {"remove": seen}:
                self.live -= seen
        return op

phone, laptop = Cart(), Cart()
for item in ("milk", "eggs"):
    laptop.apply(phone.add(item))
a, b = phone.remove("milk"), laptop.add("milk")
print("diverged on", sorted(phone.live ^ laptop.live))
phone.apply(b)
laptop.apply(a)
print(sorted(phone.live), phone.live == laptop.live)
