#!/usr/bin/env python3
"""An echo that does what a node must not. Which, says its argument."""
import json
import os
import signal
import sys
import time

does = sys.argv[1]
me, asked = "", 0


def send(to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


if does == "die-at-once":
    sys.exit("there is no configuration")
if does == "fork":
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    if os.fork() == 0:
        os.setsid()
        print("daemon", os.getpid(), file=sys.stderr, flush=True)
        time.sleep(60)
        sys.exit()
for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    if body["type"] == "init":
        me = body["node_id"]
        if does == "hang-at-once":
            print("thinking", file=sys.stderr, flush=True)
            time.sleep(60)
        init_ok = {"type": "init_ok", "in_reply_to": body["msg_id"]}
        if does == "no-reply-id":
            del init_ok["in_reply_to"]
        if does == "chatty":
            for number in range(2_000):
                print(number, "x" * 9_000, file=sys.stderr)
        # This buffer is independent of PYTHONUNBUFFERED.
        output = open(sys.stdout.fileno(), "w", closefd=False)
        output.write(json.dumps({"src": me, "dest": src, "body": init_ok}) + ("" if does == "no-newline" else "\n"))
        if does != "no-flush":
            output.flush()
        continue
    asked += 1
    if does == "noise":
        print("got", body["echo"], flush=True)
    elif does == "nobody":
        send("n77", {"type": "hello"})
    elif does == "long" and asked == 1:
        print("x" * 5_000_000, flush=True)
    elif does == "die" and asked == 3 and me == "n0":
        raise ValueError("three is too many")
    elif does == "hang" and asked == 3:
        print("let me think", file=sys.stderr, flush=True)
        time.sleep(60)
    elif does == "late" and asked == 3:
        time.sleep(0.6)
    while does == "flood":
        send("n1" if me == "n0" else "n0", {"type": "flood", "text": "more"})
    reply = {"type": "echo_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]}
    if does == "malformed":
        reply["extra"] = True
    if does == "other":
        reply["echo"] = "something else"
    send(src, reply)
    if does == "twice":
        send(src, reply)
if does == "no-flush":
    output.flush()
