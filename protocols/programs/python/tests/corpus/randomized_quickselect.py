import random
import statistics

def partition(A, lo, hi):
    p = random.randint(lo, hi)
    A[p], A[hi] = A[hi], A[p]
    i = lo
    for j in range(lo, hi):
        if A[j] < A[hi]:
            A[i], A[j] = A[j], A[i]
            i += 1
    A[i], A[hi] = A[hi], A[i]
    return i

def select(A, k):
    lo, hi = 0, len(A) - 1
    while (p := partition(A, lo, hi)) != k:
        lo, hi = (p + 1, hi) if p < k else (lo, p - 1)
    return A[k]

random.seed(161)
data = random.sample(range(100), 15)
print(data)
print("median:", select(data.copy(), 7), "expected:", statistics.median(data))
