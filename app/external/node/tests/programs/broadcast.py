#!/usr/bin/env python3
"""Tells neighbours what it hears, again and again until they say that they know. With the argument "once" it tells them once."""
import json
import sys
import threading
import time

lock = threading.Lock()
me, neighbours, messages, unknown = "", [], [], {}


def send(to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


def hear(message, teller):
    """It is told to all neighbours but the one who told it."""
    if message not in messages:
        messages.append(message)
        for other in neighbours:
            if other != teller:
                unknown.setdefault(other, set()).add(message)
                if "once" in sys.argv:
                    send(other, {"type": "gossip", "messages": [message]})


def gossip():
    while True:
        time.sleep(0.05)
        with lock:
            for other, theirs in unknown.items():
                if theirs:
                    send(other, {"type": "gossip", "messages": sorted(theirs)})


for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    with lock:
        if body["type"] == "init":
            me = body["node_id"]
            if "once" not in sys.argv:
                threading.Thread(target=gossip, daemon=True).start()
        elif body["type"] == "topology":
            neighbours = body["topology"][me]
        elif body["type"] == "broadcast":
            hear(body["message"], src)
        elif body["type"] == "read":
            reply["messages"] = messages
        elif body["type"] == "gossip":
            for one in body["messages"]:
                hear(one, src)
            reply = {"type": "known", "messages": body["messages"]}
        elif body["type"] == "known":
            unknown.get(src, set()).difference_update(body["messages"])
            continue
        send(src, reply)
