"""A node for the tests of the embedder's interface."""

import random
from collections import defaultdict, deque
from enum import Enum

import api


def use_host():
    for name in "locate", "reject", "abort":
        try:
            print(api.host(name))
        except BaseException as error:
            print(repr(error))


Role = Enum("Role", "LEADER FOLLOWER")
hoarded = []


class Pause:
    def __await__(self):
        yield self


class Node:
    def __init__(self):
        self.term, self.role, self.me, self.peers = 0, Role.LEADER, self, {self}
        self.recent, self.votes, self.task = deque(maxlen=3), defaultdict(int), self.count()

    async def count(self):
        while True:
            self.term += 1
            await Pause()

    def tick(self):
        cycle = [self.task.send(None), random.random()]
        cycle.append(cycle)
        self.recent.append(cycle)
        self.votes[f"n{random.randrange(5)}"] += 1
        print(self.recent[0], set(self.votes.items()))

    def hoard(self):
        hoarded.append("x" * 100_000)

    def is_intact(self):
        return type(self) is Node and self.role is Role.LEADER and self.me is self and self in self.peers
