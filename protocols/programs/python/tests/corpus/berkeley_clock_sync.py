from statistics import mean, median, pstdev

class Clock:
    def __init__(self, rate):
        self.rate, self.now = rate, 0.0

    def on_poll(self, ticks):
        self.now += ticks * self.rate
        return self.now

    def on_adjust(self, delta):
        self.now += delta

clocks = [Clock(r) for r in (1.0, 1.02, 0.97, 1.6)]
for ticks in (10, 50, 100):
    times = [c.on_poll(ticks) for c in clocks]
    target = mean(t for t in times if abs(t - median(times)) < 5)
    for c, t in zip(clocks, times):
        c.on_adjust(target - t)
    print(f"spread {pstdev(times):.2e}, agreed on {target:8.3f}")
