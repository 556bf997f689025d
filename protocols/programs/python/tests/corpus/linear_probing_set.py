DELETED = object()
table = [None] * 11

def probe(key):
    i = hash(key) % len(table)
    while table[i] is not None and table[i] != key:
        i = (i + 1) % len(table)
    return i

def remove(key):
    i = probe(key)
    if table[i] is None:
        raise KeyError(key)
    table[i] = DELETED

for k in (10, 21, 32, 4, 15, -7):
    table[probe(k)] = k
for k in (21, 32, 21):
    try:
        remove(k)
    except LookupError as e:
        print(type(e).__name__, e)
    finally:
        print(["X" if x is DELETED else x for x in table])
