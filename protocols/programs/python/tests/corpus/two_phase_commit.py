from enum import Enum, auto

class State(Enum):
    INIT = auto()
    READY = auto()
    COMMITTED = auto()
    ABORTED = auto()

class Participant:
    def __init__(self, stock):
        self.stock, self.state = stock, State.INIT

    def on_prepare(self, n):
        self.state = State.READY if n <= self.stock else State.ABORTED
        return self.state

    def on_decision(self, decision, n):
        self.state = decision
        if decision is State.COMMITTED:
            self.stock -= n

sites = [Participant(s) for s in (10, 6, 8)]
for n in (4, 3, 2):
    votes = [s.on_prepare(n) for s in sites]
    decision = State.ABORTED if State.ABORTED in votes else State.COMMITTED
    for s in sites:
        s.on_decision(decision, n)
    print([v.name for v in votes], decision, [s.stock for s in sites])
