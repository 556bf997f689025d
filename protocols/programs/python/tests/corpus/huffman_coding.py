from collections import Counter
from heapq import heapify, heappop, heappush
from itertools import count

def codes(tree, prefix=""):
    match tree:
        case (left, right):
            yield from codes(left, prefix + "0")
            yield from codes(right, prefix + "1")
        case str(symbol):
            yield symbol, prefix

text = "she sells sea shells"
tie = count()
heap = [(n, next(tie), ch) for ch, n in Counter(text).most_common()]
heapify(heap)
while len(heap) > 1:
    (a, _, x), (b, _, y) = heappop(heap), heappop(heap)
    heappush(heap, (a + b, next(tie), (x, y)))
table = dict(codes(heap[0][2]))
print(table)
print("size: {:.1%}".format(sum(len(table[c]) for c in text) / (8 * len(text))))
