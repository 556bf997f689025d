links = {'u': {'v': 1, 'w': 6}, 'v': {'u': 1, 'w': 2},
         'w': {'u': 6, 'v': 2, 'x': 1}, 'x': {'w': 1}}
tables = {r: {r: (0, '-')} for r in links}

def onAdvert(me, sender, vector):
    changed = False
    for dest in vector.keys():
        cost = vector[dest] + links[me][sender]
        if not dest in tables[me] or cost < tables[me][dest][0]:
            tables[me][dest] = (cost, sender)
            changed = True
    return changed

todo = list(links)
while todo != []:
    r = todo.pop(0)
    for n in links[r]:
        # split horizon
        vector = {d: c for d, (c, hop) in tables[r].items() if hop != n}
        if onAdvert(n, r, vector) == True:
            todo.append(n)
for r in tables:
    print(r, sorted(tables[r].items()))
