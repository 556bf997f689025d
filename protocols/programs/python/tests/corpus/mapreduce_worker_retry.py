from dataclasses import asdict, dataclass, field
from itertools import chain, cycle

@dataclass
class Worker:
    fuel: int
    done: list = field(default_factory=list)

    def on_map(self, task, text):
        if len(self.done) >= self.fuel:
            raise TimeoutError(f"task {task} timed out")
        self.done.append(task)
        return [(w, 1) for w in text.split()]

workers, outputs, totals = [Worker(9), Worker(fuel=1)], [], {}
turn = cycle(workers)
for task in enumerate(["to be", "or not", "to be", "not to"]):
    for w in turn:
        try:
            outputs.append(w.on_map(*task))
            break
        except TimeoutError as e:
            print(e)
for word, n in chain.from_iterable(outputs):
    totals[word] = totals.get(word, 0) + n
print(totals, [asdict(w) for w in workers])
