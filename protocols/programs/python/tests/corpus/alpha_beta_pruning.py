import math

def search(tree):
    leaves = 0

    def negamax(node, alpha, beta, sign):
        nonlocal leaves
        if type(node) is int:
            leaves += 1
            return sign * node
        for child in node:
            alpha = max(alpha, -negamax(child, -beta, -alpha, -sign))
            if alpha >= beta:
                break
        return alpha

    return {"value": negamax(tree, -math.inf, math.inf, 1), "leaves": leaves}

game = [[[3, 5], [6, 9]], [[1, 2], [0, -1]], [[4, 2], [8, 7]]]
for t in (game, game[::-1]):
    print("value %(value)d after %(leaves)d leaves" % search(t))
