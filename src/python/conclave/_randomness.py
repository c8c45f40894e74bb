"""Makes `random` and NumPy's global generator draw from the stream of the component that is running."""

import random
from typing import Any, Callable, NoReturn

from ._native import native


class _Stream(random.Random):
    """It has no state of its own, so one instance serves all agents."""

    def random(self) -> float:
        return float((native.draw() >> 11) * 2.0**-53)

    def getrandbits(self, k: int) -> int:
        if k < 0:
            raise ValueError("number of bits must be non-negative")
        bits = 0
        for _ in range(0, k, 64):
            bits = bits << 64 | native.draw()
        return bits >> -k % 64

    def gauss(self, mu: float = 0.0, sigma: float = 1.0) -> float:
        """The original keeps every second value for its next caller."""
        return self.normalvariate(mu, sigma)

    def seed(self, *arguments: Any, **options: Any) -> None:
        """Does nothing: the scenario's seed determines the stream."""

    def getstate(self) -> NoReturn:
        raise RuntimeError("the state of an agent's random stream cannot be copied: use a random.Random(seed) of your own")

    def setstate(self, state: Any) -> None:
        self.getstate()


stream: random.Random = _Stream()


def patch_random() -> None:
    for name in getattr(random, "__all__"):
        if hasattr(stream, name):
            setattr(random, name, getattr(stream, name))
    seed = random.Random.seed

    def seed_from_stream(self: random.Random, a: Any = None, version: int = 2) -> None:
        seed(self, native.draw() if a is None else a, version)
    setattr(random.Random, "seed", seed_from_stream)


def patch_numpy(module: Any) -> None:
    """`module` is numpy.random. Unseeded generators already read os.urandom()."""
    shared = module.mtrand._rand

    def reseeding(method: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **options: Any) -> Any:
            shared.seed(divmod(native.draw(), 2**32))
            return method(*arguments, **options)
        return call

    for name in module.__all__:
        if callable(getattr(shared, name, None)) and name not in ("seed", "get_state", "set_state"):
            setattr(module, name, reseeding(getattr(shared, name)))
