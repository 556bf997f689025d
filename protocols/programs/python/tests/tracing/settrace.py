"""Prints the `line` events of `main()` in each of SOURCES, each with its depth, function, line and local variables."""

import dis
import sys


def show(value, depth):
    if depth == 0:
        return "?"
    if value is None or isinstance(value, int):
        return repr(value)
    if isinstance(value, str):
        return "'" + value.replace(" ", "_") + "'"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(show(item, depth - 1) for item in value) + "]"
    if isinstance(value, dict):
        return "{" + ",".join(f"{show(key, depth - 1)}:{show(item, depth - 1)}" for key, item in value.items()) + "}"
    name = type(value).__name__
    if name[0].isupper():
        return name + "(" + ",".join(f"{key}:{show(item, depth - 1)}" for key, item in vars(value).items()) + ")"
    return "?"


def is_phantom(frame):
    """When an exception leaves a `finally` block, CPython 3.11 reports the block's last line even if that line did not run."""
    first, second = [dis.opname[opcode] for opcode in (frame.f_code.co_code + bytes(2))[frame.f_lasti :: 2][:2]]
    is_pass = source.splitlines()[frame.f_lineno - 1].strip() == "pass"
    return (first, second) == ("COPY", "POP_EXCEPT") or first == "RERAISE" and not is_pass


def trace(frame, event, _):
    if frame.f_code.co_filename != "node":
        return None
    if event == "line" and not is_phantom(frame):
        depth, outer = 0, frame
        while outer := outer.f_back:
            depth += outer.f_code.co_filename == "node"
        variables = [f"{name}={show(value, 4)}" for name, value in sorted(frame.f_locals.items()) if name != ".0"]
        print(depth, frame.f_code.co_name, frame.f_lineno, *variables)
    return trace


for source in SOURCES:  # noqa: F821 (the test defines it)
    module = {"__name__": "node"}
    exec(compile(source, "node", "exec"), module)  # noqa: S102
    sys.settrace(trace)
    try:
        module["main"]()
    except Exception:  # noqa: BLE001, S110 (only the steps are compared)
        pass
    finally:
        sys.settrace(None)
    print("---")
