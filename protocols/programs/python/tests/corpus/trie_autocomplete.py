from collections import defaultdict

class Trie:
    def __init__(self):
        self.children = defaultdict(Trie)
        self.end = False

    def walk(self, word):
        node = self
        for ch in word:
            node = node.children[ch]
        return node

    def words(self, prefix):
        if self.end:
            yield prefix
        for ch, child in sorted(self.children.items()):
            yield from child.words(prefix + ch)

t = Trie()
for w in "car cart care cat do dog".split():
    t.walk(w).end = True
for p in ("car", "d", "z"):
    print(p, list(t.walk(p).words(p)) or "nothing")
