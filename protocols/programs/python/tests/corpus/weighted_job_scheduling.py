from bisect import bisect_right
from dataclasses import dataclass
from operator import attrgetter

@dataclass(frozen=True)
class Job:
    start: int
    end: int
    pay: int = 1000

def schedule(jobs: list[Job]) -> tuple[int, tuple[Job, ...]]:
    jobs.sort(key=attrgetter("end"))
    best = [(0, ())]
    for job in jobs:
        pay, picked = best[bisect_right(jobs, job.start, key=attrgetter("end"))]
        best.append(max(best[-1], (pay + job.pay, picked + (job,)), key=lambda t: t[0]))
    return best[-1]

total, plan = schedule([Job(1, 4), Job(3, 5, 2500), Job(0, 6, 3000), Job(5, 9)])
print(f"earned ${total:,}")
print(plan)
