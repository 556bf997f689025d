from enum import IntEnum

class Level(IntEnum):
    CRITICAL = 1
    URGENT = 2
    MINOR = 3

def sift_down(a, i):
    while 2 * i + 1 < len(a):
        c = 2 * i + 1
        if c + 1 < len(a) and a[c + 1] < a[c]:
            c += 1
        if a[i] <= a[c]:
            return
        a[i], a[c] = a[c], a[i]
        i = c

heap = [(Level(n), who) for n, who in zip([3, 2, 3, 1], ["Al", "Bea", "Cal", "Di"])]
for i in range(len(heap) // 2, -1, -1):
    sift_down(heap, i)
while heap:
    heap[0], heap[-1] = heap[-1], heap[0]
    print(heap.pop())
    sift_down(heap, 0)
