"""Measures commands, and prints the table of results."""

import json
import os
import statistics
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Command = Sequence[str | Path]

BYTES_PER_MAXRSS_UNIT = 1 if sys.platform == "darwin" else 1024
ROW = "{:<28}{:>9}{:>9}{:>7}{:>9}{:>9}{:>7}  {}"


class BenchmarkError(Exception):
    """A measurement could not be made."""


@dataclass(frozen=True)
class Cost:
    """User plus system time, and the peak resident memory of the largest process. Both include child processes."""

    seconds: float
    megabytes: float


@dataclass(frozen=True)
class Measurement:
    """What a command cost, and the JSON document that it printed."""

    cost: Cost
    output: dict[str, Any]


def describe(command: Command) -> str:
    return "`" + " ".join(map(str, command)) + "`"


def output_of(*command: str | Path) -> str:
    """Runs a command that must succeed, without measuring it."""
    process = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
    if process.returncode != 0:
        raise BenchmarkError(f"{describe(command)} failed: {process.stderr.strip()}")
    return process.stdout


def measure(command: Command) -> Measurement:
    """Runs a command that prints one JSON document. The caller checks the verdict in that document."""
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        text = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    try:
        output = json.loads(text)
    except ValueError:
        raise BenchmarkError(f"{describe(command)} printed no JSON, and exited with {process.returncode}") from None
    return Measurement(Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss * BYTES_PER_MAXRSS_UNIT / 1e6), output)


def measure_interleaved(commands: Sequence[Command], repeats: int) -> list[Measurement]:
    """Returns each command's median cost. The commands take turns, so that a change in load affects them alike."""
    rounds = [[measure(command) for command in commands] for _ in range(repeats)]
    medians = []
    for command, samples in zip(commands, zip(*rounds, strict=True), strict=True):
        if any(sample.output != samples[0].output for sample in samples):
            raise BenchmarkError(f"{describe(command)} printed a different result when it was repeated")
        seconds = statistics.median(sample.cost.seconds for sample in samples)
        megabytes = statistics.median(sample.cost.megabytes for sample in samples)
        medians.append(Measurement(Cost(seconds, megabytes), samples[0].output))
    return medians


def total(costs: Sequence[Cost]) -> Cost:
    """Returns the cost of running commands one after another."""
    return Cost(sum(cost.seconds for cost in costs), max(cost.megabytes for cost in costs))


def print_heading(section: str) -> None:
    print("\n" + ROW.format(section, "old s", "new s", "ratio", "old MB", "new MB", "ratio", "").rstrip(), flush=True)


def print_row(label: str, old: Cost, new: Cost, remark: str = "") -> None:
    times = f"{old.seconds:.2f}", f"{new.seconds:.2f}", f"{new.seconds / old.seconds:.3f}"
    sizes = f"{old.megabytes:.1f}", f"{new.megabytes:.1f}", f"{new.megabytes / old.megabytes:.2f}"
    print(ROW.format(label, *times, *sizes, remark).rstrip(), flush=True)


def print_note(text: str) -> None:
    print(f"  {text}", flush=True)
