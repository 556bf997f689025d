from collections import deque

class WindowMax:
    def __init__(self, width):
        self.width, self.q, self.t = width, deque(), 0

    def __call__(self, x):
        self.t += 1
        while self.q and self.q[-1][1] <= x:
            self.q.pop()
        self.q.append((self.t, x))
        if self.q[0][0] <= self.t - self.width:
            self.q.popleft()
        return self.q[0][1]

fast, slow = WindowMax(3), deque(maxlen=3)
for temp in (12, 15, 9, 8, 7, 14, 20):
    slow.append(temp)
    peak = fast(temp)
    assert peak == max(slow), "mismatch"
    print(slow, f"{peak}°C")
