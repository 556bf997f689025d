from __future__ import annotations
from dataclasses import dataclass

@dataclass
class Node:
    key: int
    left: Node | None = None
    right: Node | None = None

def insert(t: Node | None, key: int) -> Node:
    if t is None:
        return Node(key)
    side = "left" if key < t.key else "right"
    setattr(t, side, insert(getattr(t, side), key))
    return t

def delete_min(t: Node) -> Node | None:
    if not t.left:
        return t.right
    t.left = delete_min(t.left)
    return t

root = None
for k in (5, 2, 8, 3, 7):
    root = insert(root, k)
while root := delete_min(root):
    print(root)
