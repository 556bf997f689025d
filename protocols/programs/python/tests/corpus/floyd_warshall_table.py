import copy
import itertools as it

INF = float('inf')
W = [[0, 3, INF, 7],
     [8, 0, 2, INF],
     [5, INF, 0, 1],
     [2, INF, INF, 0]]

def show(title, M):
    print(title.center(20, '-'))
    for row in M:
        print(''.join(str(x).rjust(5) for x in row))

D = copy.deepcopy(W)
for k, i, j in it.product(range(len(W)), repeat=3):
    if D[i][k] + D[k][j] < D[i][j]:
        D[i][j] = D[i][k] + D[k][j]
show('before', W)
show('after', D)
print('diameter', max(map(max, D)))
