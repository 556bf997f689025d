"""Averages and spread. Sums are exact, and are rounded once."""

from math import _on_common_scale, _sqrt_of_ratio, fsum as _fsum


class StatisticsError(ValueError):
    pass


def _at_least(count: int, data, problem: str) -> list:
    data = list(data)
    if len(data) < count:
        raise StatisticsError(problem)
    return data


def _like(data: list, numerator: int, denominator: int):
    """A ratio in the type of the data."""
    kinds = {type(value) for value in data if not isinstance(value, int)}
    if kinds and float not in kinds:
        return kinds.pop()(numerator) / denominator
    return numerator / denominator if kinds or numerator % denominator else numerator // denominator


def mean(data):
    data = _at_least(1, data, "mean requires at least one data point")
    integers, scale = _on_common_scale(data)
    return _like(data, sum(integers), scale * len(data))


def fmean(data, weights=None) -> float:
    data = _at_least(1, data, "fmean requires at least one data point")
    weights = [1] * len(data) if weights is None else list(weights)
    return _fsum([value * weight for value, weight in zip(data, weights, strict=True)]) / _fsum(weights)


def geometric_mean(data) -> float:
    return _math("exp", fmean([_math("log", value) for value in data]))


def _spread(name: str, is_sample: bool, takes_root: bool):
    def measure(data, center=None, /):
        needed = "two data points" if is_sample else "one data point"
        data = _at_least(1 + is_sample, data, f"{name} requires at least {needed}")
        count = len(data)
        if center is None:
            integers, scale = _on_common_scale(data)
            squares, scale = count * sum([n * n for n in integers]) - sum(integers) ** 2, count * scale * scale
        else:
            integers, scale = _on_common_scale(data := [(value - center) ** 2 for value in data])
            squares = sum(integers)
        if takes_root and hasattr(data[0], "sqrt"):
            _unsupported(f"statistics.{name} of decimals")
        scale *= count - is_sample
        return _sqrt_of_ratio(squares, scale) if takes_root else _like(data, squares, scale)

    measure.__name__ = measure.__qualname__ = name
    return measure


variance = _spread("variance", is_sample=True, takes_root=False)
pvariance = _spread("pvariance", is_sample=False, takes_root=False)
stdev = _spread("stdev", is_sample=True, takes_root=True)
pstdev = _spread("pstdev", is_sample=False, takes_root=True)


def _middle(data) -> list:
    data = _at_least(1, sorted(data), "no median for empty data")
    return data[(len(data) - 1) // 2 : len(data) // 2 + 1]


def median(data):
    low, *high = _middle(data)
    return (low + high[0]) / 2 if high else low


def median_low(data):
    return _middle(data)[0]


def median_high(data):
    return _middle(data)[-1]


def multimode(data) -> list:
    counts = {}
    for value in data:
        counts[value] = counts.get(value, 0) + 1
    highest = max(counts.values(), default=0)
    return [value for value in counts if counts[value] == highest]


def mode(data):
    return _at_least(1, multimode(data), "no mode for empty data")[0]


def quantiles(data, *, n: int = 4, method: str = "exclusive") -> list:
    data, cuts = _at_least(2, sorted(data), "must have at least two data points"), []
    for cut in range(1, n):
        position = {"exclusive": cut * (len(data) + 1) - n, "inclusive": cut * (len(data) - 1)}[method]
        index = min(max(position // n, 0), len(data) - 2)
        weight = position - index * n
        cuts.append((data[index] * (n - weight) + data[index + 1] * weight) / n)
    return cuts
