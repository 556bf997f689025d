from datetime import datetime, timedelta

def parse(span):
    return [datetime.fromisoformat("2024-03-04T" + t) for t in span.split("-")]

def merge(intervals):
    first, *rest = sorted(intervals)
    out = [first]
    for start, end in rest:
        if start <= out[-1][1]:
            out[-1][1] = max(out[-1][1], end)
        else:
            out += [[start, end]]
    return out

busy = timedelta()
for a, b in merge(map(parse, ["13:00-14:15", "09:00-10:30", "10:00-11:00"])):
    print(f"{a:%H:%M} to {b:%H:%M}")
    busy += b - a
print("busy for", busy)
