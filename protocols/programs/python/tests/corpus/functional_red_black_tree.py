from functools import reduce

def balance(*node):
    match node:
        case (("B", ("R", ("R", a, x, b), y, c), z, d)
              | ("B", ("R", a, x, ("R", b, y, c)), z, d)
              | ("B", a, x, ("R", ("R", b, y, c), z, d))
              | ("B", a, x, ("R", b, y, ("R", c, z, d)))):
            return "R", ("B", a, x, b), y, ("B", c, z, d)
    return node

def insert(tree, key):
    def go(t):
        match t:
            case None:
                return "R", None, key, None
            case color, l, v, r if key < v:
                return balance(color, go(l), v, r)
            case color, l, v, r:
                return balance(color, l, v, go(r))
    return "B", *go(tree)[1:]

print(reduce(insert, [4, 1, 2, 8, 6, 7, 9, 3], None))
