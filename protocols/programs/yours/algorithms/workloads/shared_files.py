"""Users open and save two shared files. An open must not return text that was overwritten too long ago."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name, self.count = name, 0
        self.reads = vary(f"{name}'s reads", 0.7, 0.3, 1)

    def next(self, last: Op | None) -> str:
        file = random.choice(["essay", "essay", "notes"])
        if random.random() < self.reads:
            return f"open {file}"
        self.count += 1
        return f"save {file} {self.name}edit{self.count}"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.saves: dict[str, list[Op]] = {}
        self.allowed = 0  # the longest attribute timeout so far, because cached copies outlive a change of settings

    def invoked(self, op: Op) -> None:
        if setting("cache") == "nfs":
            self.allowed = max(self.allowed, setting("attribute_timeout"))
        if op.type == "save":
            self.saves.setdefault(op.request["file"], []).append(op)

    def completed(self, op: Op) -> None:
        if op.node != "n1":
            self.expect_success(op, "available")
        if op.type != "open" or not op.ok:
            return
        guarantee = "close-to-open" if setting("cache") == "afs" else "bounded-staleness"
        file, text = op.request["file"], op.response.get("text")
        saves = self.saves.get(file, [])
        # A save without a response may take effect at any time.
        ends = [save.end if save.ok else now() for save in saves if save.request["text"] == text]
        if text is not None and not ends:
            return violation(guarantee, f"{op.client} read {text} from {file}, which no client had saved",
                             about=[op.client, op.node, text])
        written = max(ends, default=-1)
        for save in reversed(saves):
            if save.ok and written <= save.start and save.end + self.allowed <= op.start:
                found = "nothing" if text is None else text
                return violation(guarantee, f"{op.client} read {found} from {file}, although {save.client} had saved {save.request['text']} {op.start - save.end} ms earlier",
                                 about=[op.client, op.node, save.client, save.request["text"]] + ([] if text is None else [text]))
