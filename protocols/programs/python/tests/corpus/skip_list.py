import random
from types import SimpleNamespace

random.seed(12)
LEVELS = 4
head = SimpleNamespace(key=None, next=[None] * LEVELS)

def insert(key):
    h = 1
    while h < LEVELS and random.random() < 0.5:
        h += 1
    new, cur = SimpleNamespace(key=key, next=[None] * h), head
    for lv in reversed(range(LEVELS)):
        while cur.next[lv] and cur.next[lv].key < key:
            cur = cur.next[lv]
        if lv < h:
            new.next[lv], cur.next[lv] = cur.next[lv], new

for _ in range(10):
    insert(random.randrange(100))
for lv in range(LEVELS):
    node = head
    while node := node.next[lv]:
        print(node.key, end=" → ")
    print("nil")
