from dataclasses import dataclass, replace

@dataclass(frozen=True, slots=True)
class Queue:
    front: tuple = ()
    back: tuple = ()

    def push(self, x):
        return replace(self, back=(x, self.back))

    def pop(self):
        front, back = self.front, self.back
        if not front:
            while back:
                x, back = back
                front = x, front
        return front[0], Queue(front[1], back)

q = Queue().push(1).push(2).push(3)
print(q.pop(), q, len({q, q.push(4), q.push(4)}))
try:
    q.front = ()
except AttributeError as e:
    print("immutable:", e)
