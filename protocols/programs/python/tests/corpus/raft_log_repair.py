from typing import TypedDict

class Append(TypedDict):
    prev: int
    prev_term: int
    entries: list[int]

def on_append(log: list[int], m: Append) -> bool:
    if m["prev"] >= len(log) or log[m["prev"]] != m["prev_term"]:
        return False
    for i, term in enumerate(m["entries"], m["prev"] + 1):
        if log[i:i + 1] != [term]:
            log[i:] = [term]
    return True

leader = [0, 1, 1, 4, 4, 5]
for name, log in {"slow": [0, 1], "forked": [0, 1, 1, 2, 2, 3, 3]}.items():
    i = len(leader) - 1
    while not on_append(log, Append(prev=i, prev_term=leader[i], entries=leader[i + 1:])):
        i -= 1
    print(f"{name} matched at {i}, {log = }")
