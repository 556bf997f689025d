"""The clocks of Python's `time` module, in simulated time."""


def time() -> float:
    return _host("wall_clock") / 1_000


def time_ns() -> int:
    return _host("wall_clock") * 1_000_000


def monotonic() -> float:
    return _host("monotonic_ns") / 1e9


def monotonic_ns() -> int:
    return _host("monotonic_ns")


def sleep(seconds: float) -> None:
    raise RuntimeError("time.sleep would block the node. Call set_timer(name, ms), or await sleep(ms) in an async handler")


def __getattr__(name: str) -> None:
    _unsupported(f"time.{name}")
