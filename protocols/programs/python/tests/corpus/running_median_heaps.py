import heapq as hq

def median_tracker():
    low, high = [], []
    median = None
    while True:
        x = yield median
        hq.heappush(high, -hq.heappushpop(low, -x))
        if len(high) > len(low):
            hq.heappush(low, -hq.heappop(high))
        if len(low) == len(high):
            median = (high[0] - low[0]) / 2
        else:
            median = -low[0]

tracker = median_tracker()
next(tracker)
for grade in [71, 95, 60, 88, 42, 100]:
    print(f"{grade:>3} | {tracker.send(grade):^8}|")
tracker.close()
