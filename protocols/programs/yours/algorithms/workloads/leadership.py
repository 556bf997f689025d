"""Continuous leadership: nodes log each change of leader, as in "leader n5", and clients keep asking who leads."""

from workload import *

HANDOVER = 500
ANSWER_TIMEOUT = 300


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        return "leader"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.leader_of: dict[str, str] = {}
        self.leads_since: dict[str, int] = {}
        self.up_since: dict[str, int] = {}
        self.is_timely = True  # whether the settings have always let an answer arrive in time

    def started(self, node: str) -> None:
        self.up_since[node] = now()

    def logged(self, node: str, words: list[str]) -> None:
        match words:
            case ["leader", leader]:
                self.leader_of[node] = leader
                if leader == node:
                    self.leads_since.setdefault(node, now())
                    self.check_overlap()
                else:
                    self.leads_since.pop(node, None)

    def check_overlap(self) -> None:
        # Only a restart excuses an overlap. A higher node that was up all along should have stopped the lower one.
        low, high = min(self.leads_since), max(self.leads_since)
        if self.is_timely and low != high and self.leads_since[low] - self.up_since[high] > HANDOVER:
            violation("single-leader", f"{low} and {high} are both the leader, although {high} was up throughout {low}'s election",
                      about=[low, high])

    def crashed(self, node: str) -> None:
        self.logged(node, ["leader", "unknown"])

    def completed(self, op: Op) -> None:
        self.expect_success(op, "eventual-leader")
        if op.ok and calm_for() >= now() - op.start + setting("convergence_time"):
            self.expect_highest(op.node, op.response.get("leader"))

    def tick(self) -> None:
        if 2 * max(setting("latency_min"), setting("latency_max")) >= ANSWER_TIMEOUT:
            self.is_timely = False
        leaders = sorted(node for node, since in self.leads_since.items() if now() - since > HANDOVER)
        if len(leaders) > 1:
            violation("single-leader", f"{leaders[0]} and {leaders[1]} have both been the leader for more than {HANDOVER} ms",
                      about=[leaders[0], leaders[1]])
        if is_overdue(0):
            for node in reversed(live_nodes()):
                self.expect_highest(node, self.leader_of.get(node))

    def expect_highest(self, node: str, leader: str | None) -> None:
        highest = max(live_nodes())
        if leader != highest:
            belief = f"follows {leader}" if leader in nodes() else "has no leader"
            violation("eventual-leader", f"{node} still {belief}, although {highest} is the highest live node",
                      about=[node, highest] + ([leader] if leader in nodes() else []))
