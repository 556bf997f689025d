#!/usr/bin/env python3
"""One node that can do all there is to be asked, from memory. An argument names a mistake: lost, stale, skip, half, rewind,
overcommit, reject-writes, cas-creates, list-crashes, no-reads, n1-no-reads, slow; or a harmless oddity: zero, duplicates,
null-poll."""
import json
import sys
import time

mistake = sys.argv[1] if len(sys.argv) > 1 else ""
me, count, elements, total, cells, logs, committed, taken = "", 0, [], 0, {}, {}, {}, False


def key_of(key):
    return json.dumps(key)


def transact(steps):
    for step in steps:
        kind, key, value = step
        if kind == "r":
            step[2] = cells.get(key_of(key), 0 if mistake == "zero" else None)
            if mistake == "stale" and count % 5 == 0 and step[2]:
                step[2] = step[2][:-1] if isinstance(step[2], list) else None
        elif mistake == "half" and count % 7 == 0:
            pass
        elif kind == "w":
            cells[key_of(key)] = value
        else:
            cells[key_of(key)] = (cells.get(key_of(key)) or []) + [value]
    return steps


def answer(body):
    global me, count, total, taken
    kind, key = body["type"], key_of(body.get("key"))
    count += 1
    forgets = mistake == "lost" and count % 5 == 0
    if mistake == "slow":
        time.sleep(0.05)
    if kind == "init":
        me = body["node_id"]
    elif mistake == "reject-writes" and kind in ("write", "cas"):
        return {"type": "error", "code": 20}
    elif kind == "read" and (mistake == "no-reads" and count > 10 or mistake == f"{me}-no-reads"):
        return {"type": "error", "code": 11}
    elif mistake == "cas-creates" and kind == "cas" and key not in cells:
        cells[key] = body["to"]
    elif mistake == "list-crashes" and kind == "list_committed_offsets" and committed:
        raise KeyError("a bug in list_committed_offsets")
    elif mistake == "null-poll" and kind == "poll" and not body["offsets"]:
        return {"msgs": None}
    elif kind == "echo":
        return {"echo": body["echo"]}
    elif kind == "generate":
        return {"id": count}
    elif kind == "broadcast" and not forgets:
        elements.extend([body["message"]] * (2 if mistake == "duplicates" else 1))
    elif kind == "add" and "element" in body and not forgets:
        elements.append(body["element"])
    elif kind == "add" and "delta" in body and not forgets:
        total += body["delta"]
    elif kind == "read" and "key" in body:
        if key not in cells:
            return {"type": "error", "code": 20, "text": "there is no such key"}
        return {"value": cells[key]}
    elif kind == "read":
        return {"messages": elements} if "broadcast" in sys.argv else {"value": elements if "set" in sys.argv else total}
    elif kind == "write" and not forgets:
        cells[key] = body["value"]
    elif kind == "cas":
        if cells.get(key) != body["from"]:
            return {"type": "error", "code": 22, "text": "it holds something else"}
        cells[key] = body["to"]
    elif kind == "send":
        log = logs.setdefault(body["key"], [])
        log.append(None if forgets else body["msg"])
        return {"offset": len(log) - 1}
    elif kind == "poll":
        if mistake == "rewind" and count > 2000:
            # The final polls never catch up. At full speed, they would fill the history until their deadline.
            time.sleep(0.02)
        found = {}
        for name, offset in body["offsets"].items():
            pairs = [[at, one] for at, one in enumerate(logs.get(name, [])) if (at >= offset or mistake == "rewind") and one is not None]
            found[name] = pairs[1:] if mistake == "skip" and len(pairs) > 2 else pairs[:20]
        return {"msgs": found}
    elif kind == "commit_offsets":
        committed.update(body["offsets"])
    elif kind == "list_committed_offsets" and mistake == "overcommit":
        return {"offsets": {name: 1000000 for name in body["keys"]}}
    elif kind == "list_committed_offsets":
        return {"offsets": {name: committed[name] for name in body["keys"] if name in committed}}
    elif kind == "acquire" and taken:
        return {"type": "error", "code": 11, "text": "somebody has it"}
    elif kind in ("acquire", "release"):
        taken = kind == "acquire"
    elif kind == "leader":
        return {"leader": me, "term": 1 if mistake == "split" else count}
    elif kind == "txn":
        return {"txn": transact(body["txn"])}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    asked = message["body"]
    reply = {"type": asked["type"] + "_ok", "in_reply_to": asked["msg_id"], **answer(asked)}
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
