def assign(clauses, lit):
    return [c - {-lit} for c in clauses if lit not in c]

def dpll(clauses, model=()):
    if not clauses:
        return model
    if not all(clauses):
        return None
    lit = min(min(clauses, key=len))
    for choice in (lit, -lit):
        result = dpll(assign(clauses, choice), model + (choice,))
        if result is not None:
            return result

for formula in ([{1, 2}, {-1, 3}, {-2, -3}, {2, -3}], [{1}, {-1, 2}, {-2}]):
    model = dpll(formula)
    if model is None:
        print("UNSAT")
    else:
        print(" ∧ ".join("¬" * (x < 0) + f"x{abs(x)}" for x in sorted(model, key=abs)))
