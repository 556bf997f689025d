"""What a textbook algorithm's workload builds on. All times are in milliseconds."""

from __future__ import annotations

from textbook import setting

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

__all__ = ["Op", "BaseChecker", "nodes", "groups", "live_nodes", "now", "calm_for", "is_overdue", "violation", "setting", "vary"]

_MAX_SENTENCE_CHARS = 400

_instance = None
_down: list[str] = []
_calm_since: int | None = None
_pending: dict[str, Op] = {}
_violations: list[tuple[str, str]] = []


class Op:
    """A client's request, with its response if one arrived in time."""

    def __init__(self, client: str, node: str, request: dict, response: dict | None = None) -> None:
        self.client, self.node, self.request, self.response = client, node, request, response
        self.type: str = request["type"]
        self.start = now()
        self.end: int | None = None

    @property
    def ok(self) -> bool:
        return self.response is not None and self.response["type"] != "error"


class BaseChecker:
    """Sees the whole run from outside the algorithm. Override the events that you need."""

    def invoked(self, op: Op) -> None:
        """A client has sent a request."""

    def completed(self, op: Op) -> None:
        """A client has received a response, or has timed out."""

    def logged(self, node: str, words: list[str]) -> None:
        """A node has called `log`, as in log("deliver", 7), to tell its application something."""

    def started(self, node: str) -> None:
        """A node has started or restarted."""

    def crashed(self, node: str) -> None:
        """A node has crashed."""

    def tick(self) -> None:
        """Time has passed. This is called up to four times per second."""

    def expect_success(self, op: Op, guarantee: str) -> None:
        """Reports a completed request that failed, although its node is up and the cluster had time to recover.

        If the lab has groups, a majority of each replicated group must be up too.
        """
        waited = now() - op.start
        if op.ok or op.node in _down or calm_for() < waited + setting("built-in:convergence_time"):
            return
        if (op.response is not None or waited >= setting("timeout") - 1) and _have_majorities():
            outcome = "timed out" if op.response is None else "failed"
            violation(guarantee, f"{op.client}'s {op.type} request {outcome}, although {op.node} is up and the network is healthy",
                      about=[op.client, op.node])


def nodes() -> list[str]:
    return _host("nodes")


def groups() -> dict[str, list[str]]:
    """Returns the members of each of the lab's groups."""
    return _host("groups")


def _have_majorities() -> bool:
    return all(2 * sum(node not in _down for node in group) > len(group) for group in _host("replicated_groups").values())


def live_nodes() -> list[str]:
    return [node for node in nodes() if node not in _down] if _down else nodes()


def now() -> int:
    return _host("now")


def calm_for() -> int:
    """Returns the time since the last fault ended, or a node crashed or restarted. Nodes may still be down."""
    return 0 if _calm_since is None else max(0, now() - _calm_since)


def is_overdue(since: int) -> bool:
    """Returns whether the cluster has been calm for the convergence time, counting from `since` at the earliest."""
    return min(calm_for(), now() - since) >= setting("built-in:convergence_time")


def vary(name: str, usual: Any, *others: Any) -> Any:
    """Returns `usual`, unless a search has set `request_mix`. That number and `name` then choose among all the options."""
    mix = setting("request_mix")
    return (usual, *others)[hash(f"{name} {mix}") % (1 + len(others))] if mix else usual


def violation(guarantee: str, sentence: str, about: list | tuple = ()) -> None:
    """Reports that a guarantee is violated. One that the algorithm does not declare is ignored, unless it looks like a typo.

    `about` lists the nodes, clients and values involved, which the failure's story then follows.
    """
    _violations.append((guarantee, sentence[:_MAX_SENTENCE_CHARS], [str(it) for it in about]))


def _next(client_class: type, arguments: list) -> str | None:
    global _instance
    client, last = arguments
    if _instance is None:
        _instance = client_class(client)
    return _instance.next(last and Op(client, *last))


def _observe(checker_class: type, arguments: list) -> list[tuple[str, str]]:
    global _instance, _down, _calm_since
    _down, _calm_since, event = arguments
    _violations.clear()
    if _instance is None:
        _instance = checker_class()
    match event:
        case ["tick"]:
            _instance.tick()
        case ["logged", node, text]:
            _instance.logged(node, text.split())
        case ["invoked", client, node, request]:
            _pending[client] = Op(client, node, request)
            _instance.invoked(_pending[client])
        case ["completed", client, response]:
            op = _pending.pop(client)
            op.response, op.end = response, now()
            _instance.completed(op)
        case ["crashed", node]:
            _instance.crashed(node)
        case ["started", node]:
            _instance.started(node)
    return _violations
