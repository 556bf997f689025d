free = {2 ** k: [] for k in range(7)}
free[64].append(0)

def allocate(size):
    if size not in free:
        raise MemoryError("no block is big enough")
    if len(free[size]) > 0:
        return free[size].pop()
    addr = allocate(size * 2)
    free[size].append(addr + size)
    return addr

def release(addr, size):
    while addr ^ size in free[size]:
        free[size].remove(addr ^ size)
        addr &= ~size
        size <<= 1
    free[size].append(addr)

for block in [(allocate(n), n) for n in (8, 16, 4, 8)]:
    release(*block)
    print("free 0x%02X (%2d)" % block, {k: v for k, v in free.items() if v})
