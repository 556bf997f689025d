PREREQS = {
    "intro": set(),
    "discrete": set(),
    "algorithms": {"intro", "discrete"},
    "systems": {"intro"},
    "compilers": {"systems", "algorithms"},
}

def semesters(courses, *, limit=2):
    taken = set()
    while remaining := courses.keys() - taken:
        ready = sorted(c for c in remaining if courses[c] <= taken)[:limit]
        if not ready:
            raise ValueError(f"cycle among {sorted(remaining)}")
        taken.update(ready)
        yield ready

for catalog in (PREREQS, PREREQS | {"intro": {"compilers"}}):
    try:
        for n, term in enumerate(semesters(catalog), start=1):
            print(n, ", ".join(map(str.title, term)))
    except ValueError as e:
        print(e)
