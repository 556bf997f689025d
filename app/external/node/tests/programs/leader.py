#!/usr/bin/env python3
"""A key-value store that the first node alone keeps. The others hand requests on as they are, so that it answers clients itself."""
import json
import sys

me, first, cells = "", "", {}


def answer(body):
    kind, key = body["type"], body["key"]
    if kind == "write":
        cells[key] = body["value"]
    elif key not in cells:
        return {"type": "error", "code": 20}
    elif kind == "read":
        return {"type": "read_ok", "value": cells[key]}
    elif cells[key] != body["from"]:
        return {"type": "error", "code": 22}
    else:
        cells[key] = body["to"]
    return {"type": kind + "_ok"}


for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    if body["type"] == "init":
        me, first = body["node_id"], body["node_ids"][0]
        reply = {"type": "init_ok"}
    elif me != first:
        print(json.dumps({**message, "dest": first}), flush=True)
        continue
    else:
        reply = answer(body)
    print(json.dumps({"src": me, "dest": src, "body": {**reply, "in_reply_to": body["msg_id"]}}), flush=True)
