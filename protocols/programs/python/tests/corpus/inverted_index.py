import re
from collections import Counter, defaultdict

WORD = re.compile(r"[a-z']+", re.IGNORECASE)
DOCS = ["A tree is a graph.", "A heap is a tree, isn't it?", "Graph search uses a heap!"]

class Index:
    def __init__(self, docs):
        self.postings = defaultdict(Counter)
        for n, doc in enumerate(docs):
            for m in WORD.finditer(doc):
                self.postings[m.group().casefold()][n] += 1

    def all_of(self, *terms):
        return set.intersection(*(set(self.postings[t]) for t in terms))

    def ranked(self, *terms):
        return sum((self.postings[t] for t in terms), Counter())

ix = Index(DOCS)
print(ix.all_of("tree", "a"), ix.all_of("queue"), ix.ranked("a", "heap"))
