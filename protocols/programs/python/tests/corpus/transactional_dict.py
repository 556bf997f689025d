class Store:
    def __init__(self, **data):
        self.data = data
        self.saved = []

    def __enter__(self):
        self.saved.append({**self.data})
        return self.data

    def __exit__(self, kind, exc, tb):
        before = self.saved.pop()
        if kind is not None:
            print("rollback:", exc.args)
            self.data = before
            return issubclass(kind, ValueError)

bank = Store(ann=50, ben=10)
for amount in (30, 40, 5):
    with bank as tx:
        tx["ben"] += amount
        tx["ann"] -= amount
        if tx["ann"] < 0:
            raise ValueError("overdrawn", tx["ann"])
    print(bank.data)
