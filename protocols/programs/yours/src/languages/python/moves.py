"""What move mode and the check of every order need from a node, beyond potholes.py."""

from __future__ import annotations

import potholes

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    _host: Callable[..., Any]
    _is_unknown: Callable[[object], bool]
    _unknown_text: Callable[[], object]


def wake(position: int) -> None:
    """Ends one `sleep` or `rpc`, even if another has an earlier deadline."""
    potholes._alarms[list(potholes._alarms)[position]] = potholes._next_alarm = -1
    potholes._on_alarm()


_real_deadline = potholes._deadline
_real_timeout_text = potholes._timeout_text


def _no_deadline(ms: Any) -> int:
    if not (_host("is_unknown_delay", ms) or 0 <= ms <= potholes._MAX_DELAY_MS):  # noqa: F821 (the interpreter supplies it)
        _real_deadline(ms)  # This raises the usual error.
    return 0


def _timeout_text(dest: str, kind: str, timeout_ms: Any) -> Any:
    """The text has the length of the timeout, so it is unknown if that is."""
    return _unknown_text() if _is_unknown(timeout_ms) else _real_timeout_text(dest, kind, timeout_ms)  # noqa: F821


def forget_time() -> None:
    """Removes deadlines from the node's state."""
    potholes._deadline = _no_deadline
    potholes._timeout_text = _timeout_text
    for alarm_id in potholes._alarms:
        potholes._alarms[alarm_id] = potholes._next_alarm = 0
