from collections.abc import MutableMapping

class HashMap(MutableMapping):
    def __init__(self):
        self._buckets = [[] for _ in range(5)]
    def _bucket(self, key):
        return self._buckets[sum(key.encode()) % 5]
    def __getitem__(self, key):
        for k, v in self._bucket(key):
            if k == key:
                return v
        raise KeyError(key)
    def __setitem__(self, key, value):
        self.pop(key, None)
        self._bucket(key).append((key, value))
    def __delitem__(self, key):
        self._bucket(key).remove((key, self[key]))
    def __iter__(self):
        return (k for b in self._buckets for k, _ in b)
    def __len__(self):
        return sum(map(len, self._buckets))

m = HashMap()
m.update(apple=3, lemon=1, melon=8)
m["melon"] += 1
del m["lemon"]
print(dict(m), len(m), m.get("kiwi"))
