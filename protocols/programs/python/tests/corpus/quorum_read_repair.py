class QuorumError(RuntimeError):
    def __init__(self, got, need):
        super().__init__(f"only {got}/{need} replicas")
        self.missing = need - got

replicas = {name: {} for name in "abc"}

def on_store(name, key, record):
    replicas[name][key] = max(record, replicas[name].get(key, (0, "")))

def request(up, key, value=None):
    if len(up) < 2:
        raise QuorumError(len(up), 2)
    record = max(replicas[n].get(key, (0, "")) for n in up)
    if value is not None:
        record = record[0] + 1, value
    for n in up:
        on_store(n, key, record)
    return record

for op in [("abc", "x", "old"), ("ab", "x", "new"), ("c", "x"), ("bc", "x")]:
    try:
        print(request(*op), replicas)
    except QuorumError as e:
        print(f"failed: {e}, need {e.missing} more")
