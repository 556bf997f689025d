#!/usr/bin/env python3
"""Greets the others as soon as it knows who it is. The first node begins late, and must find nothing but that then."""
import json
import os
import sys
import time


def send(to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


time.sleep(float(os.environ.get("POTHOLES_NODE", "").endswith(".n0.")))
lines = os.read(0, 1 << 20).decode()
if lines.count("\n") != 1:
    sys.exit("this was not all about me: " + lines)
body = json.loads(lines)["body"]
me, others = body["node_id"], body["node_ids"]
send(json.loads(lines)["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
for other in others:
    send(other, {"type": "hello"})
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "echo":
        send(message["src"], {"type": "echo_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]})
