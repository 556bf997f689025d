class Replica:
    def __init__(self, name, successor=None):
        self.name, self.successor, self.data = name, successor, {}

    def on_write(self, key, value):
        self.data[key] = value
        if self.successor:
            return self.successor.on_write(key, value)
        return "ack from " + self.name

class TraceMixin:
    def on_write(self, *args):
        print(" ", self.name, "stores", args)
        return super().on_write(*args)

class Traced(TraceMixin, Replica):
    """A replica that prints its writes."""

tail = Traced("tail")
middle = Traced("middle", tail)
head = Traced("head", successor=middle)
print(head.on_write("x", 1))
head.successor = tail  # middle crashed
print(head.on_write("x", 2))
print([r.data for r in (head, middle, tail)])
