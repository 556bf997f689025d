# Lamport's TwoPhase specification on one node. Each pending timer is an enabled action.
from potholes import *

COUNT = 3
MANAGERS = range(COUNT)


class Node:
    def start(self, disk):
        self.managers = ["working"] * COUNT
        self.coordinator = "init"
        self.known_prepared = [False] * COUNT

        # The messages that have been sent. The specification never removes one.
        self.sent_prepared = [False] * COUNT
        self.sent_commit = False
        self.sent_abort = False
        self.offer_actions()

    def request(self, r):
        pass  # The model has no clients.

    def actions(self):
        is_undecided = self.coordinator == "init"
        yield "commit-0", is_undecided and all(self.known_prepared)
        yield "abort-0", is_undecided
        for i in MANAGERS:
            yield f"receive_prepared-{i}", is_undecided and self.sent_prepared[i]
            yield f"prepare-{i}", self.managers[i] == "working"
            yield f"choose_to_abort-{i}", self.managers[i] == "working"
            yield f"receive_commit-{i}", self.sent_commit
            yield f"receive_abort-{i}", self.sent_abort

    def offer_actions(self):
        for name, is_enabled in self.actions():
            if is_enabled:
                set_timer(name, 10)
            else:
                cancel_timer(name)

    def timer(self, name):
        action, index = name.split("-")
        i = int(index)
        match action:
            case "commit":
                self.coordinator, self.sent_commit = "committed", True
            case "abort":
                self.coordinator, self.sent_abort = "aborted", True
            case "receive_prepared":
                self.known_prepared[i] = True
            case "prepare":
                self.managers[i], self.sent_prepared[i] = "prepared", True
            case "choose_to_abort" | "receive_abort":
                self.managers[i] = "aborted"
            case "receive_commit":
                self.managers[i] = "committed"
        self.offer_actions()


@invariant
def consistent(cluster):
    for node in cluster.values():
        assert not ("committed" in node.managers and "aborted" in node.managers)
