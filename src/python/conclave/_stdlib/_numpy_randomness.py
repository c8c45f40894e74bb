"""Makes NumPy's global generator, which SciPy and NetworkX use too, draw from the stream of the component that is running."""

import functools
import gc
from typing import Any, Callable

from .._native import native
from ._seeding import ImportScope, Reseed, fix_generator, fixed_generator, note_draw

_LIBRARY = "numpy.random"


def patch_numpy(module: Any) -> None:
    """`module` is numpy.random. Unseeded generators already read os.urandom()."""
    stream = module.mtrand._rand = _stream_class(module)(0)
    for name in module.__all__:
        if callable(getattr(stream, name, None)):
            setattr(module, name, getattr(stream, name))
            setattr(module.mtrand, name, getattr(stream, name))

    read_entropy = module.bit_generator.randbits

    def watched_entropy(bits: int) -> int:
        entropy: int = read_entropy(bits)
        scope = ImportScope.current
        if scope and scope.installed_module:
            scope.finders.append(functools.partial(_generators_with, module, entropy))
        return entropy

    module.bit_generator.randbits = watched_entropy


def _stream_class(module: Any) -> Any:
    """A RandomState that passes each call to an ordinary one, which it has just seeded from the stream."""
    base, ordinary = module.RandomState, module.mtrand._rand

    def prepared() -> Any:
        if fixed := fixed_generator(_LIBRARY):
            return fixed
        note_draw()
        ordinary.seed(divmod(native.draw(), 2**32))
        return ordinary

    def forwarding(name: str) -> Callable[..., Any]:
        return lambda self, *arguments, **options: getattr(prepared(), name)(*arguments, **options)

    def seed(self: Any, seed: Any = None) -> None:
        fix_generator(_LIBRARY, None if seed is None else base(seed))

    def get_state(self: Any, legacy: bool = True) -> Any:
        """The stream has no state that could be restored, so a generator takes its place from now on."""
        state = prepared().get_state(legacy)
        if not ImportScope.current:
            set_state(self, state)
        return state

    def set_state(self: Any, state: Any) -> None:
        generator = base(0)
        generator.set_state(state)
        fix_generator(_LIBRARY, generator)

    methods = {name: forwarding(name) for name in (*dir(base), "__reduce_ex__")
               if name == "__reduce_ex__" or not name.startswith("_")}
    compiled_access = property(lambda self: prepared()._bit_generator)  # compiled samplers of SciPy draw from it
    own: dict[str, Any] = {"seed": seed, "get_state": get_state, "set_state": set_state, "_bit_generator": compiled_access}
    return type("RandomState", (base,), {**methods, **own})


def _generators_with(module: Any, entropy: int) -> list[Reseed]:
    """NumPy's classes are compiled and cannot report their instances, so this searches for them."""
    def has_entropy(bits: Any) -> bool:
        return getattr(bits._seed_seq, "entropy", None) == entropy

    def reseed(bits: Any, owners: list[Any], seed: str) -> None:
        bits.__init__(list(seed.encode()))
        for owner in owners:  # it keeps a normal variate between calls
            owner.__init__(bits)

    objects = gc.get_objects()
    legacy = [each for each in objects if type(each) is module.RandomState]
    found = [bits for bits in objects if issubclass(type(bits), module.BitGenerator) and has_entropy(bits)]

    if any(bits.random_raw() != type(bits)(bits._seed_seq).random_raw() for bits in found):
        note_draw()
    return [functools.partial(reseed, bits, [each for each in legacy if each._bit_generator is bits]) for bits in found]
