"""The functions that only a textbook algorithm can call."""

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def pothole(name: str) -> bool:
    """Returns whether a planted bug is switched on. If it is, the timeline says that the bug has struck."""
    return _host("pothole", name)


def setting(name: str) -> "Any":
    """Returns the value of one of the lab's settings. A duration is in milliseconds."""
    return _host("setting", name)
