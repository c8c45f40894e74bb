"""Makes `random` draw from the stream of the component that is running."""

import random
from typing import Any

from .._native import native
from ._seeding import ImportScope, Reseed, fix_generator, fixed_generator, note_draw

_original_seed = random.Random.seed
_original_state = random.Random.getstate


class _Stream(random.Random):
    """It has no state of its own, so one instance serves all agents."""

    def random(self) -> float:
        if fixed := fixed_generator("random"):
            return float(fixed.random())
        note_draw()
        return float((native.draw() >> 11) * 2.0**-53)

    def getrandbits(self, k: int) -> int:
        if fixed := fixed_generator("random"):
            return int(fixed.getrandbits(k))
        if k < 0:
            raise ValueError("number of bits must be non-negative")

        note_draw()
        bits = 0
        for _ in range(0, k, 64):
            bits = bits << 64 | native.draw()
        return bits >> -k % 64

    def gauss(self, mu: float = 0.0, sigma: float = 1.0) -> float:
        """The original keeps every second value for its next caller."""
        if fixed := fixed_generator("random"):
            return float(fixed.gauss(mu, sigma))
        return self.normalvariate(mu, sigma)

    def seed(self, a: Any = None, version: int = 2) -> None:
        generator = None
        if a is not None:
            generator = random.Random(0)
            generator.seed(a, version)
        fix_generator("random", generator)

    def getstate(self) -> Any:
        """The stream has no state that could be restored, so a generator takes its place from now on."""
        generator = fixed_generator("random") or random.Random(native.draw())
        if not ImportScope.current:
            fix_generator("random", generator)
        return generator.getstate()

    def setstate(self, state: Any) -> None:
        generator = random.Random(0)
        generator.setstate(state)
        fix_generator("random", generator)


class _FastStream(_Stream):
    """The same numbers without a call of Python. Outside a run and after seed(), `general_stream` gets the calls."""
    random = staticmethod(native.random_float)
    _randbelow = staticmethod(native.random_below)


general_stream = _Stream()
stream: random.Random = _FastStream()


def patch_random() -> None:
    for name in getattr(random, "__all__"):
        if hasattr(stream, name):
            setattr(random, name, getattr(stream, name))
    setattr(random, "_inst", stream)  # NetworkX uses it directly
    setattr(random.Random, "seed", _seed_from_stream)


def _seed_from_stream(self: random.Random, a: Any = None, version: int = 2) -> None:
    _original_seed(self, native.draw() if a is None else a, version)

    scope = ImportScope.current
    if scope and scope.installed_module:
        unseeded = next((each for each in scope.finders if isinstance(each, _Unseeded)), None)
        if not unseeded:
            scope.finders.append(unseeded := _Unseeded())
        unseeded.generators.pop(id(self), None)
        if a is None:
            unseeded.generators[id(self)] = self, _original_state(self)


class _Unseeded:
    """The generators to which one installed module has given no seed."""

    def __init__(self) -> None:
        self.generators: dict[int, tuple[random.Random, object]] = {}  # each with its first state

    def __call__(self) -> list[Reseed]:
        if any(_original_state(each) != first for each, first in self.generators.values()):
            note_draw()
        return [_original_seed.__get__(each) for each, _ in self.generators.values()]
