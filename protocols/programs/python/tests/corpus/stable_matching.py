from pprint import pprint

students = {"ana": "XYZ", "bo": "XZY", "cy": "YXZ"}
labs = {"X": ["cy", "bo", "ana"], "Y": ["ana", "cy", "bo"], "Z": ["ana", "bo", "cy"]}

def gale_shapley():
    choices = {s: iter(p) for s, p in students.items()}
    free = list(students)
    match = dict.fromkeys(labs)
    while free:
        s = free.pop(0)
        lab = next(choices[s])
        if match[lab] is None:
            match[lab] = s
        else:
            match[lab], loser = sorted([s, match[lab]], key=labs[lab].index)
            print(lab, "rejects", loser)
            free.append(loser)
    return match

pprint(gale_shapley(), width=20)
