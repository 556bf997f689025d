"""Clients compete for the slots of a meeting room, and compare their replicas' calendars."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name, self.count = name, 0

    def next(self, last: Op | None) -> str:
        # Bookings pause regularly, so that convergence can be seen.
        if now() % 10_000 > vary("booking time", 4000, 1000, 10_000) or random.random() < 0.5:
            return "agenda"
        self.count += 1
        slot = 9 + now() // vary("slot time", 1000, 5000)
        return f"book {self.name}m{self.count} {slot} {slot + random.randint(1, 5)}"


def first_difference(one: dict, other: dict | None) -> list[str]:
    """Returns the meetings in the first slot on which two calendars disagree."""
    if isinstance(one, dict) and isinstance(other, dict):
        for slot in [*one, *other]:
            if one.get(slot) != other.get(slot):
                return [calendar[slot] for calendar in (one, other) if slot in calendar]
    return []


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.bookings: list[dict] = []
        self.committed: dict[str, str] = {}
        self.last_booking = 0
        self.settled: Op | None = None

    def invoked(self, op: Op) -> None:
        if op.type == "book":
            self.last_booking, self.settled = now(), None

    def completed(self, op: Op) -> None:
        self.expect_success(op, "available")
        if op.ok and op.type == "book":
            self.bookings.append(op.request)
        elif op.ok:
            for slot, meeting in op.response.get("committed", {}).items():
                if self.committed.setdefault(slot, meeting) != meeting:
                    violation("stable-commits", f"{op.node} says that slot {slot} is committed to {meeting}, but it was committed to {self.committed[slot]}",
                              about=[op.node, meeting, self.committed[slot]])
            if live_nodes() == nodes() and is_overdue(self.last_booking) and calm_for() > now() - op.start:
                self.check_settled(op, op.response.get("calendar", {}))

    def check_settled(self, op: Op, calendar: dict) -> None:
        self.settled = self.settled or op
        if calendar != self.settled.response.get("calendar", {}):
            earlier = self.settled.response.get("calendar", {})
            violation("convergence", f"{op.node}'s calendar differs from {self.settled.node}'s, long after the last booking",
                      about=[op.node, self.settled.node] + first_difference(calendar, earlier))
        elif calendar != op.response.get("committed"):
            violation("convergence", f"{op.node}'s calendar differs from the committed one, long after the last booking",
                      about=[op.node] + first_difference(calendar, op.response.get("committed")))
        for booking in self.bookings:
            holders = [calendar.get(str(booking[choice])) for choice in ("slot", "alternative")]
            if None in holders and booking["meeting"] not in holders:
                violation("convergence", f"{op.node}'s calendar lacks {booking['meeting']}, although one of its slots is free",
                          about=[op.node, booking["meeting"]])
