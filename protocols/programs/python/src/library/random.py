"""Random numbers. A generator draws from the host until it is seeded, and then gives CPython's sequence for that seed."""

from bisect import bisect as _bisect

_WORDS, _MASK = 624, 0xFFFFFFFF
_TAU = 6.283185307179586


def _initial_state(seed: int) -> list:
    """Seeds the Mersenne Twister, MT19937, with the 32-bit words of an integer."""
    key = [seed >> shift & _MASK for shift in range(0, seed.bit_length() or 1, 32)]
    state = [word := 19650218] + [word := 1812433253 * (word ^ word >> 30) + index & _MASK for index in range(1, _WORDS)]
    word, keyed_rounds, length = state[0], max(_WORDS, len(key)), len(key)
    for turn in range(keyed_rounds + _WORDS - 1):
        index = turn % (_WORDS - 1) + 1
        if turn < keyed_rounds:
            word = (state[index] ^ (word ^ word >> 30) * 1664525) + key[turn % length] + turn % length
        else:
            word = (state[index] ^ (word ^ word >> 30) * 1566083941) - index
        state[index] = word = word & _MASK
    state[0] = 0x80000000
    return state


def _whole(number: float, name: str) -> int:
    if number != int(number):
        raise ValueError(f"non-integer {name} for randrange()")
    return int(number)


class Random:
    _state, _position, _spare_gauss = None, 0, None

    def __init__(self, x=None) -> None:
        self.seed(x)

    def seed(self, a=None) -> None:
        if isinstance(a, (str, bytes)):
            data = a.encode() if isinstance(a, str) else a
            a = int.from_bytes(data + _digest("sha512", data))
        if not isinstance(a, (int, float, _NoneType)):
            raise TypeError("The only supported seed types are: None,\nint, float, str, bytes, and bytearray.")
        self._state = None if a is None else _initial_state(abs(a) if isinstance(a, int) else hash(a) % 2**64)
        self._position, self._spare_gauss = 0, None

    def getstate(self) -> tuple:
        if self._state is None:
            self.seed(self.getrandbits(64))
        return 3, (*self._state, self._position), self._spare_gauss

    def setstate(self, state: tuple) -> None:
        _, (*self._state, self._position), self._spare_gauss = state

    def _word(self) -> int:
        state = self._state
        if state is None:
            return _random_word()
        index = self._position
        self._position = following = (index + 1) % _WORDS
        word = state[index] & 0x80000000 | state[following] & 0x7FFFFFFF
        state[index] = word = state[(index + 397) % _WORDS] ^ word >> 1 ^ (word & 1) * 0x9908B0DF
        word ^= word >> 11
        word ^= word << 7 & 0x9D2C5680
        word ^= word << 15 & 0xEFC60000
        return word ^ word >> 18

    def random(self) -> float:
        return (self._word() >> 5 << 26 | self._word() >> 6) / (1 << 53)

    def getrandbits(self, k: int, /) -> int:
        if 0 < k <= 32:
            return self._word() >> 32 - k
        if k < 0:
            raise ValueError("number of bits must be non-negative")
        return sum([self.getrandbits(min(32, k - shift)) << shift for shift in range(0, k, 32)])

    def randbytes(self, n: int) -> bytes:
        return self.getrandbits(8 * n).to_bytes(n, "little")

    def _below(self, bound: int) -> int:
        if self is _shared and self._state is None and (number := _random_below(bound)) is not None:
            return number
        bits = _index(bound).bit_length()
        while (number := self.getrandbits(bits)) >= bound:
            pass
        return number

    def randrange(self, start: int, stop: int | None = None, step: int = 1) -> int:
        if stop is None and step is 1 and self is _shared and self._state is None and (number := _random_below(start)) is not None:
            return number
        if type(start) is float or type(stop) is float or type(step) is float:
            start, stop, step = _whole(start, "arg 1"), stop and _whole(stop, "stop"), _whole(step, "step")
        if step == 0:
            raise ValueError("zero step for randrange()")
        choices = start if stop is None else -((start - stop) // step)
        if choices <= 0:
            raise ValueError("empty range for randrange()" + ("" if stop is None or step != 1 else f" {start, stop, choices}"))
        return self._below(choices) if stop is None else start + step * self._below(choices)

    def randint(self, a: int, b: int) -> int:
        return self.randrange(a, b + 1, 1)

    def choice(self, seq):
        if len(seq) == 0:
            raise IndexError("Cannot choose from an empty sequence")
        return seq[self._below(len(seq))]

    def shuffle(self, x: list) -> None:
        for last in range(len(x) - 1, 0, -1):
            chosen = self._below(last + 1)
            x[last], x[chosen] = x[chosen], x[last]

    def sample(self, population, k: int, *, counts=None) -> list:
        if isinstance(population, dict) or not _special(population, "__getitem__"):
            raise TypeError("Population must be a sequence.  For dicts or sets, use sorted(d).")
        if counts is not None:
            population = [item for item, count in zip(population, counts) for _ in range(count)]
        if not 0 <= k <= len(population):
            raise ValueError("Sample larger than population or is negative")
        # CPython switches method at this size, and the two methods draw differently.
        if len(population) > 21 + (k > 5) * 4 ** (((3 * k).bit_length() + 1) // 2):
            indices = {}
            while len(indices) < k:
                indices[self._below(len(population))] = None
            return [population[index] for index in indices]
        pool, picked = list(population), []
        while len(picked) < k:
            index = self._below(len(pool))
            pool[index], pool[-1] = pool[-1], pool[index]
            picked.append(pool.pop())
        return picked

    def choices(self, population, weights=None, *, cum_weights=None, k: int = 1) -> list:
        size, total = len(population), 0
        bounds = cum_weights if weights is None else [total := total + weight for weight in weights]
        if bounds is None:
            return [population[int(self.random() * size)] for _ in range(k)]
        if len(bounds) != size:
            raise ValueError("The number of weights does not match the population")
        if bounds[-1] <= 0:
            raise ValueError("Total of weights must be greater than zero")
        return [population[_bisect(bounds, self.random() * bounds[-1], 0, size - 1)] for _ in range(k)]

    def uniform(self, a: float, b: float) -> float:
        return a + (b - a) * self.random()

    def triangular(self, low: float = 0.0, high: float = 1.0, mode: float | None = None) -> float:
        draw, peak = self.random(), 0.5 if mode is None or low == high else (mode - low) / (high - low)
        if draw > peak:
            return high + (low - high) * _math("sqrt", (1 - draw) * (1 - peak))
        return low + (high - low) * _math("sqrt", draw * peak)

    def expovariate(self, lambd: float) -> float:
        return -_math("log", 1 - self.random()) / lambd

    def paretovariate(self, alpha: float) -> float:
        return (1 - self.random()) ** (-1 / alpha)

    def gauss(self, mu: float = 0.0, sigma: float = 1.0) -> float:
        """The Box-Muller transform, which gives two values at a time."""
        deviation, self._spare_gauss = self._spare_gauss, None
        if deviation is None:
            angle, radius = self.random() * _TAU, _math("sqrt", self.expovariate(0.5))
            deviation, self._spare_gauss = _math("cos", angle) * radius, _math("sin", angle) * radius
        return mu + deviation * sigma

    def normalvariate(self, mu: float = 0.0, sigma: float = 1.0) -> float:
        """The ratio-of-uniforms method. The constant is the square root of 8/e."""
        while True:
            deviation = 1.7155277699214135 * (self.random() - 0.5) / (height := 1 - self.random())
            if deviation * deviation / 4 <= -_math("log", height):
                return mu + deviation * sigma

    def lognormvariate(self, mu: float, sigma: float) -> float:
        return _math("exp", self.normalvariate(mu, sigma))


_shared = Random()
globals().update({name: getattr(_shared, name) for name in Random.__dict__ if name[0] != "_"})
for _name in "choice", "randint", "random", "randrange", "uniform":
    _shortcut(getattr(Random, _name), _name, _shared)
