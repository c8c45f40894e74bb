"""A small value that fits a JSON schema. It takes the first alternative, and gives a list one item if it may."""

import fractions
import importlib
import math
import re
import string
import sys
from typing import Any

from .._interpreter._warnings import remark
from ._api_request import InvalidRequest, Json

SIZE_MAX = 100_000  # values and characters of one example
_FORMATS = {"date-time": "2000-01-01T00:00:00Z", "date": "2000-01-01", "time": "00:00:00Z", "duration": "PT1S",
            "email": "name@example.org", "hostname": "example.org", "uri": "http://example.org/", "ipv4": "192.0.2.1",
            "ipv6": "2001:db8::1", **dict.fromkeys(("uuid", "uuid4"), "00000000-0000-4000-8000-000000000000")}
_IGNORED = ("not", "if", "contains", "minProperties", "maxProperties", "dependentRequired", "dependentSchemas")
_CHARACTERS = "a1A _" + string.printable


class _Endless(Exception):
    """The value would contain itself."""


def example_of(schema: object, parameter: str) -> Any:
    """Raises InvalidRequest, which names the parameter."""
    try:
        return _Example(schema).value(schema, (), 0)
    except (_Endless, ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError, re.error) as error:
        raise InvalidRequest(f"`{parameter}`: expected a JSON schema that a value of at most {SIZE_MAX} items and characters fits "
                             f"({type(error).__name__}: {str(error)[:80]})", parameter) from None


def _note_unfitting(keyword: str) -> None:
    remark("unfitting_reply", f"a gateway's reply may not fit the `{keyword}` of a JSON schema: give it a `script`")


class _Example:
    def __init__(self, root: Any) -> None:
        self._root, self._size = root, 0

    def value(self, schema: Any, within: tuple[str, ...], variant: int) -> Any:
        """`within` has the references that lead here. Different variants give different values if that is simple."""
        self._grow(1)
        schema, within = self._flat({} if schema is True else schema, within)
        for keyword in schema.keys() & _IGNORED:
            _note_unfitting(keyword)

        if "const" in schema:
            return schema["const"]
        if "enum" in schema:
            return schema["enum"][variant % len(schema["enum"])]
        for keyword in ("anyOf", "oneOf", "type"):
            if isinstance(schema.get(keyword), list):
                return self._alternative(schema, keyword, within, variant)

        kind = schema.get("type", "object" if "properties" in schema else "array" if "items" in schema else "string")
        if kind == "object":
            return self._object(schema, within, variant)
        if kind == "array":
            return self._array(schema, within)
        if kind in ("integer", "number"):
            return _number(schema, variant)
        return self._text(schema, variant) if kind == "string" else {"boolean": variant % 2 == 0, "null": None}[kind]

    def _grow(self, size: int) -> int:
        self._size += max(size, 0)
        if self._size > SIZE_MAX:
            raise OverflowError("the value is too large")
        return size

    def _flat(self, schema: Json, within: tuple[str, ...]) -> tuple[Json, tuple[str, ...]]:
        """Returns the schema with its `$ref` and `allOf` merged into it, and the references that were followed."""
        flat = dict(schema.items())
        parts = list(flat.pop("allOf", ()))
        if (reference := flat.pop("$ref", None)) is not None:
            if reference in within:
                raise _Endless(reference)
            target, within = self._root, (*within, reference)
            for name in reference.removeprefix("#").split("/")[reference.startswith("#"):]:
                target = target[int(name) if isinstance(target, list) else name.replace("~1", "/").replace("~0", "~")]
            parts.append(target)

        for part, references in [self._flat(each, within) for each in parts]:
            self._grow(1)
            joined = {"required": [*part.get("required", ()), *flat.get("required", ())]}
            if "properties" in part:
                joined["properties"] = part["properties"] | flat.get("properties", {})
            flat, within = part | flat | joined, tuple(dict.fromkeys(within + references))
        return flat, within

    def _alternative(self, schema: Json, keyword: str, within: tuple[str, ...], variant: int) -> Any:
        others = {name: value for name, value in schema.items() if name != keyword}
        for each in schema[keyword]:
            try:
                return self.value({**others, "allOf": [{"type": each} if keyword == "type" else each]}, within, variant)
            except _Endless:
                pass
        raise _Endless(keyword)

    def _object(self, schema: Json, within: tuple[str, ...], variant: int) -> Json:
        properties, other = schema.get("properties", {}), schema.get("additionalProperties", True)
        return {name: self.value(properties.get(name, other), within, variant) for name in schema.get("required", ())}

    def _array(self, schema: Json, within: tuple[str, ...]) -> list[Any]:
        first, other = schema.get("prefixItems", []), schema.get("items", True)
        if isinstance(other, list):  # as before the draft of 2020
            first, other = other, True

        length = min(max(schema.get("minItems", 0), len(first), 1), schema.get("maxItems", math.inf))
        try:
            items = [self.value(first[at] if at < len(first) else other, within, at) for at in range(length)]
        except _Endless:
            if schema.get("minItems"):
                raise
            return []

        if schema.get("uniqueItems") and len(set(map(repr, items))) < length:
            _note_unfitting("uniqueItems")
        return items

    def _text(self, schema: Json, variant: int) -> str:
        least, most = self._grow(schema.get("minLength", 0)), schema.get("maxLength", SIZE_MAX)
        if "pattern" not in schema:
            return _FORMATS.get(schema.get("format", "")) or f"{variant or ''}text".ljust(least, "t")[:most]

        try:
            parsed = _regex_module("parser", "parse").parse(schema["pattern"])
            for repeats in range(1, min(least, 64) + 2):
                if least <= len(text := self._matching(parsed, repeats)) <= most and re.search(schema["pattern"], text):
                    return text
        except re.error:  # the dialects of regular expressions differ
            pass
        _note_unfitting("pattern")
        return "text"

    def _matching(self, parsed: Any, repeats: int) -> str:
        text = ""
        for at, (operation, argument) in enumerate(parsed):
            if operation.name == "LITERAL":
                text += chr(argument)
            elif operation.name in ("IN", "ANY", "NOT_LITERAL"):
                found = _regex_module("compiler", "compile").compile(parsed[at:at + 1]).search(_CHARACTERS)
                text += found[0] if found else ""
            elif operation.name.endswith("_REPEAT"):
                once, times = self._matching(argument[2], repeats), min(max(argument[0], repeats), argument[1])
                self._grow(len(once) * times)
                text += once * times
            elif operation.name in ("SUBPATTERN", "BRANCH"):
                text += self._matching(argument[-1] if operation.name == "SUBPATTERN" else argument[1][0], repeats)
        return text


def _regex_module(name: str, old_name: str) -> Any:
    return importlib.import_module(f"re._{name}" if sys.version_info >= (3, 11) else f"sre_{old_name}")


def _number(schema: Json, variant: int) -> int | float:
    """The multiple of a step that is nearest to 1, or the middle of a range that has none."""
    given = {name: fractions.Fraction(str(float(schema[name]) if isinstance(schema[name], str) else schema[name]))
             for name in ("minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum", "multipleOf") if name in schema}
    step = given.pop("multipleOf", fractions.Fraction(1))
    if schema["type"] == "integer":
        step = fractions.Fraction(step.numerator)

    lowest = [math.ceil(bound / step) if name == "minimum" else bound // step + 1
              for name, bound in given.items() if name.endswith("inimum")]
    highest = [bound // step if name == "maximum" else math.ceil(bound / step) - 1
               for name, bound in given.items() if name.endswith("aximum")]

    multiple = min([max([1, *lowest]) + variant, *highest])
    value = step * multiple if all(multiple >= each for each in lowest) else (min(given.values()) + max(given.values())) / 2
    return int(value) if value.denominator == 1 else float(value)
