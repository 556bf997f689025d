# Changes its state at random, through aliases and at several depths.
import random
from collections import deque, namedtuple
from dataclasses import dataclass
from enum import Enum

from potholes import *

Point = namedtuple("Point", "x y")


class Phase(Enum):
    IDLE = 0
    BUSY = 1


@dataclass
class Entry:
    term: int
    tags: list


class Node:
    def start(self, disk):
        self.count = disk.get("count", 0)
        self.log = [Entry(term, []) for term in range(12)]
        self.first = self.log[0]
        self.index = {1: self.log[1].tags, "1": None, (1, 2): Point(3, 4.5)}
        self.seen = {3, 1, 2}
        self.recent = deque([], 3)
        self.phase = Phase.IDLE
        self.helpers = [self, self.change, 2**70, b"ab"]
        set_timer("tick", 10)

    def timer(self, name):
        set_timer("tick", 10)
        send(random.choice(others()), {"type": "poke", "choices": [random.randrange(12)]})

    def message(self, m):
        self.change(m["choices"][0])

    def request(self, r):
        reply(r, {"echo": r["echo"]})

    def change(self, choice):
        if choice == 0:
            self.count += 1
            write("count", self.count)
        elif choice == 1:
            self.first.term += 1
        elif choice == 2:
            self.index[1].append(self.count)
        elif choice == 3:
            self.log.append(Entry(self.count, ["new"]))
        elif choice == 4:
            del self.log[12:]
        elif choice == 5:
            self.seen ^= {random.randrange(6)}
        elif choice == 6:
            self.recent.append(self.count)
        elif choice == 7:
            self.phase = Phase(1 - self.phase.value)
        elif choice == 8:
            if self.index.pop("extra", None) is None:
                self.index["extra"] = 1
        elif choice == 9:
            self.count, old = -1, self.count
            self.count = old
        elif choice == 10:
            flush()
        else:
            print("x" * 400, "end", sep="\n")
