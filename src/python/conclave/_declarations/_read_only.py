"""The dicts and JSON arrays of a message that has arrived. All its receivers share them, so they cannot be changed."""

import types
from typing import Any, NoReturn


class ReadOnlyDict(dict[Any, Any]):
    """A dict for `json`, isinstance() and comparisons. It also passes for a `types.MappingProxyType`, and has the same text:
    models test for that type, and compute digests of the text."""
    __slots__ = ()
    __class__ = types.MappingProxyType  # type: ignore[assignment]

    def _refuse(self, *arguments: object, **options: object) -> NoReturn:
        raise TypeError("the dicts of a message are read-only: copy one with conclave.plain(), or declare the field as "
                        "conclave.Json")

    __setitem__ = __delitem__ = __ior__ = clear = pop = popitem = setdefault = update = _refuse  # type: ignore[assignment]

    def __str__(self) -> str:
        return dict.__repr__(self)

    def __repr__(self) -> str:
        return f"mappingproxy({self})"

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        """Copies can be changed."""
        return dict, (self.copy(),)


class JsonArray(tuple[Any, ...]):
    """A tuple that equals the list which was sent."""
    __slots__ = ()
    __hash__ = tuple.__hash__

    def __eq__(self, other: object) -> bool:
        return tuple.__eq__(self, tuple(other) if isinstance(other, list) else other)

    def __ne__(self, other: object) -> bool:
        return tuple.__ne__(self, tuple(other) if isinstance(other, list) else other)
