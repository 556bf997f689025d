class Service:
    def __init__(self, name, slots):
        self.name, self.slots = name, list(slots)

    def on_reserve(self):
        try:
            return self.slots.pop()
        except IndexError as e:
            raise RuntimeError(self.name + " sold out") from e

    def on_cancel(self, slot):
        print("  undo", self.name, slot)
        self.slots.append(slot)

services = [Service("flight", "ABC"), Service("hotel", [101, 102]), Service("car", ["van"])]
for customer in ("Zoë", "Raj"):
    done = {}
    try:
        for s in services:
            done[s] = s.on_reserve()
        print(customer, "booked", list(done.values()))
    except RuntimeError as e:
        print(customer, e, f"({e.__cause__})")
        while done:
            Service.on_cancel(*done.popitem())
