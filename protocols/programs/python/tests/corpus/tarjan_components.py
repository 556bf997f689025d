graph = {1: [2], 2: [3], 3: [1, 4], 4: [5], 5: [4, 6], 6: [], 7: [6]}
index, low = {}, {}
stack = []
counter = 0

def visit(v):
    global counter
    index[v] = low[v] = counter
    counter += 1
    stack.append(v)
    for w in graph[v]:
        if w not in index:
            visit(w)
            low[v] = min(low[v], low[w])
        elif w in stack:
            low[v] = min(low[v], index[w])
    if low[v] == index[v]:
        at = stack.index(v)
        print("component", set(stack[at:]))
        del stack[at:]

for v in graph:
    if v not in index:
        visit(v)
