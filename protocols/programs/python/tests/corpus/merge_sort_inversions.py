def sort_count(arr):
    """Return the sorted list and the number of inversions."""
    if len(arr) <= 1:
        return arr, 0
    mid = len(arr) // 2
    left, a = sort_count(arr[:mid])
    right, b = sort_count(arr[mid:])
    merged = []
    i = j = cross = 0
    while i < len(left) and j < len(right):
        if left[i] <= right[j]:
            merged.append(left[i])
            i += 1
        else:
            merged.append(right[j])
            j += 1
            cross += len(left) - i
    return merged + left[i:] + right[j:], a + b + cross

for case in ([], [2, 4, 1, 3, 5], list(range(8, 0, -1))):
    print(case, "->", *sort_count(case))
