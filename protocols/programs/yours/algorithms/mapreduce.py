# MapReduce counts words. n1 is the coordinator.
from potholes import *
from textbook import pothole, setting

MAPS = ["map0", "map1", "map2", "map3"]
REDUCES = ["reduce0", "reduce1"]
PING, WORK, DEAD, LATE = 100, 400, 800, 1000  # ms


def partition(word: str) -> str:
    return REDUCES[sum(map(ord, word)) % len(REDUCES)]


class Node:
    def start(self, disk: dict) -> None:
        # A restarted worker repeats its last attempt.
        self.attempt = disk.get("attempt", 1) - 1
        self.job: dict | None = None
        self.words, self.tasks, self.output = [], {}, {}
        self.heard: dict[str, int] = {}
        self.files: dict[str, list] = dict(disk)  # map output
        self.executing: list[str] = []
        self.results: dict[int, dict] = {}  # by attempt

    # The coordinator.

    async def request(self, r: dict) -> None:
        if me() != "n1":
            return fail(r, 11, "send jobs to n1")
        while self.job:
            await sleep(PING)
        self.job, self.words, self.output, self.running = r, r["words"], {}, {}
        self.tasks = {n: {"state": "idle", "workers": []} for n in MAPS + REDUCES}
        while self.unfinished(REDUCES):
            for worker in others():
                if now() - self.heard.get(worker, -DEAD) >= DEAD:
                    self.worker_failed(worker)
                elif worker not in self.running:
                    self.assign(worker)
                send(worker, {"type": "ping", "task": self.running.get(worker)})
            await sleep(PING)
        self.job = None
        reply(r, {"counts": self.output})

    def worker_failed(self, worker: str) -> None:
        self.running.pop(worker, None)
        for name, task in self.tasks.items():
            if worker in task["workers"]:
                if task["state"] == "running":
                    self.take_back(task, worker)
                elif name in MAPS and not pothole("keep_lost_maps"):
                    self.take_back(task, worker)  # output is unreachable

    def take_back(self, task: dict, worker: str) -> None:
        task["workers"].remove(worker)
        if not task["workers"]:
            task["state"] = "idle"

    def unfinished(self, names: list[str]) -> list[str]:
        return [n for n in names if self.tasks[n]["state"] != "done"]

    def assign(self, worker: str) -> None:
        phase = self.unfinished(MAPS) or self.unfinished(REDUCES)
        name = min(phase, key=lambda n: len(self.tasks[n]["workers"]))
        task = self.tasks[name]
        is_late = len(task["workers"]) == 1 and now() - task["since"] > LATE
        if task["state"] == "idle" or is_late and setting("backup_tasks"):
            task.update(state="running", since=now())
            task["workers"].append(worker)
            split = self.words[int(name[-1]) :: len(MAPS)]
            files = [(w, n) for n in MAPS for w in self.tasks[n]["workers"]]
            self.attempt += 1
            self.running[worker] = (self.attempt, name, split if name in MAPS else files)

    def finished(self, worker: str, result: dict) -> None:
        _, name, _ = self.running.pop(worker)
        task = self.tasks[name]
        if "error" in result and worker in task["workers"]:
            self.take_back(task, worker)
        elif "counts" in result and task["state"] != "done":
            task.update(state="done", workers=[worker])
            self.output.update(result["counts"])
        elif name in MAPS and pothole("keep_both_copies"):
            task["workers"].append(worker)

    def message(self, m: dict) -> None:
        if m["type"] == "status":
            self.heard[m["src"]] = now()
            if m["result"] and m["attempt"] == self.running.get(m["src"], [0])[0]:
                self.finished(m["src"], m["result"])
        elif m["type"] == "fetch":  # a worker, from here on
            pairs = self.files[m["file"]]
            reply(m, {"pairs": [p for p in pairs if partition(p[0]) == m["for"]]})
        else:
            if m["task"] and m["task"][0] > self.attempt:
                self.attempt = m["task"][0]
                write("attempt", self.attempt)
                spawn(self.execute(*m["task"]))
            send("n1", {"type": "status", "attempt": self.attempt,
                        "result": self.results.get(self.attempt)})

    async def execute(self, attempt: int, name: str, input: list) -> None:
        self.executing.append(name)
        await sleep(WORK * (10 if me() == setting("straggler") else 1))
        counts: dict[str, int] = {}
        try:
            if name in REDUCES:
                calls = [rpc(w, {"type": "fetch", "file": f, "for": name}, 500)
                         for w, f in input]
                for response in await gather(*calls):
                    for word, count in response["pairs"]:
                        counts[word] = counts.get(word, 0) + count
            elif attempt == self.attempt:  # not superseded
                self.files[name] = [(str(word), 1) for word in input]
                write(name, self.files[name])
                flush()
            self.results[attempt] = {"counts": counts}
        except TimeoutError:
            self.results[attempt] = {"error": "fetch failed"}
        self.executing.remove(name)


LABELS = {"ping": "ping", "status": "status", "fetch": "fetch {file}"}
DRAW = [{
    "timeline": {"job": "job", "executing": "{}"},
    "points": {"results": "{error}"},
    "title": "Each worker's tasks",
}, {
    "flow": "word_flow",
    "replaces": "table",
    "title": "Input, map, shuffle, reduce, output",
}]


def word_flow(cluster: dict) -> list[list[dict]]:
    """Draws the latest job. No node calls this."""
    if "n1" not in cluster:
        return []
    n1 = cluster["n1"]
    boxes = {}
    for name in MAPS + REDUCES:
        task = n1.tasks.get(name, {"state": "idle", "workers": []})
        note = "on " + ", ".join(task["workers"]) if task["workers"] else "idle"
        style = "" if task["state"] == "done" else "pending"
        boxes[name] = {"name": name, "note": note, "style": style, "items": []}

    splits, groups = [], {}
    for i, name in enumerate(MAPS):
        words = n1.words[i :: len(MAPS)]
        text = " ".join(map(str, words))
        splits.append({"name": f"split {i}", "items": [(text, name)] if words else []})
        if boxes[name]["style"] == "pending":
            continue
        for worker in n1.tasks[name]["workers"]:
            if worker not in cluster:
                boxes[name].update(style="down", note=f"lost with {worker}")
                continue
            for word, count in cluster[worker].files.get(name, []):
                boxes[name]["items"].append((f"({word}, {count})", partition(word)))
                groups.setdefault(word, []).append(str(count))

    outputs = []
    for i, name in enumerate(REDUCES):
        boxes[name]["colour"] = 2 * i + 1
        counts = {w: n for w, n in sorted(n1.output.items()) if partition(w) == name}
        boxes[name]["items"] = [(w + ": " + "+".join(groups.get(w, ["…"])), f"output {i}") for w in counts]
        outputs.append({"name": f"output {i}", "items": [f"{w}: {n}" for w, n in counts.items()]})
    return [splits, [boxes[n] for n in MAPS], [boxes[n] for n in REDUCES], outputs]
