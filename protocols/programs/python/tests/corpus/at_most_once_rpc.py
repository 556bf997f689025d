import json

METHODS, replies, account = {}, {}, {"balance": 0}

def rpc(name):
    def register(fn):
        METHODS[name] = fn
        return fn
    return register

@rpc("deposit")
def deposit(amount):
    account["balance"] += amount
    return account["balance"]

def serve(raw):
    try:
        req = json.loads(raw)
        if req["id"] not in replies:
            replies[req["id"]] = METHODS[req["method"]](**req["params"])
        return {"ok": True, "result": replies[req["id"]]}
    except (KeyError, json.JSONDecodeError) as e:
        return {"ok": False, "error": e.__class__.__name__}

calls = [(1, "deposit"), (1, "deposit"), (2, "deposit"), (3, "close")]
wire = [json.dumps({"id": i, "method": m, "params": {"amount": 25}}) for i, m in calls]
for raw in wire + [wire[0][:9]]:
    print(json.dumps(serve(raw), sort_keys=True))
