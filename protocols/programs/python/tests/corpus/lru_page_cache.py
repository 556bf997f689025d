from collections import OrderedDict

class LRU(OrderedDict):
    def __init__(self, capacity):
        super().__init__()
        self.capacity = capacity
        self.faults = 0

    def touch(self, page):
        if page not in self:
            self.faults += 1
        self[page] = self.get(page, 0) + 1
        self.move_to_end(page)
        if len(self) > self.capacity:
            self.popitem(last=False)

for size in (2, 3, 4):
    cache = LRU(size)
    for page in "ABCABDAEBAC":
        cache.touch(page)
    print(size, cache.faults, cache)
