"""The length of a prompt, and the prefixes of it that a provider can cache.

The prompt includes the JSON of `tools`, of tool calls and of the output's schema, and every text within its messages and items,
such as documents and search results.
"""

import collections
import hashlib
import json
from typing import Any, Iterator, NamedTuple

from ._api_request import Json, compact

BILLED_REPLIES_MAX = 100_000  # that one gateway remembers
CACHE_STEP_TOKENS = 128
LOOKBACK_BLOCKS = 20
MARKER = "cache_control"
# Every text below the messages of a request takes tokens, except for these. A service bills the first two by other rules.
OPAQUE_PARTS = ("image", "image_url", "input_image", "computer_screenshot", "image_generation_call", "input_audio", "file",
                "input_file", "base64", "url", "item_reference", "redacted_thinking")  # by their `type`
OPAQUE_FIELDS = ("encrypted_content", "audio")
_FREE_FIELDS = frozenset(("type", "role", "id", "status", "media_type", "signature", "annotations", "citations", "logprobs",
                          MARKER, *OPAQUE_FIELDS))  # and all that end with `_id`
Prefix = tuple[int, int]  # a hash, and the number of characters


class Block(NamedTuple):
    context: object  # also distinguishes the block, but takes no tokens
    text: str
    marked: bool


def _unmarked(item: Json, *without: str) -> Json:
    return {name: value for name, value in item.items() if name not in (MARKER, *without) and value is not None}


def _parts(message: Json) -> list[Json]:
    content = message.get("content")
    if isinstance(content, list):
        return [part if isinstance(part, dict) else {"text": part} for part in content if part is not None]
    return [] if content is None else [{"text": content}]


def _texts_below(value: Any) -> str:
    if isinstance(value, dict):
        value = [] if value.get("type") in OPAQUE_PARTS else [
            each for name, each in value.items() if name not in _FREE_FIELDS and not name.endswith("_id")]
    if isinstance(value, str):
        return value
    return "".join(map(_texts_below, value)) if isinstance(value, list) else ""


def _part_text(part: Json) -> str:
    return str(part.get("text", "")) + _texts_below({**part, "text": None})


def _json_blocks(items: list[Json] | None) -> Iterator[Block]:
    """Each tool or call is a block, which a marker can end. Together they are as long as the JSON of their list."""
    for at, item in enumerate(items or ()):
        opening = "[" if at == 0 else ""
        yield Block(None, f"{opening}{compact(_unmarked(item))},", bool(item.get(MARKER)))


def _message_blocks(message: Json) -> list[Block]:
    context = message["role"], message.get("name"), message.get("tool_call_id")
    blocks = [Block((context, _unmarked(part, "type", "text")), _part_text(part), bool(part.get(MARKER)))
              for part in _parts(message)]
    return _mark_last([*blocks, *_json_blocks(message.get("tool_calls"))], message)


def _mark_last(blocks: list[Block], owner: Json) -> list[Block]:
    return [*blocks[:-1], blocks[-1]._replace(marked=True)] if blocks and owner.get(MARKER) else blocks


class BilledReplies:
    """A short placeholder that returns in a history stands for the reply that was billed."""

    def __init__(self) -> None:
        self._characters: collections.OrderedDict[object, int] = collections.OrderedDict()

    def add(self, message: Json, place: object, characters: int) -> None:
        """`place` tells equal replies apart. At an unknown place, the latest of them counts."""
        for key in (_identity(message), place), _identity(message):
            self._characters[key] = characters
            self._characters.move_to_end(key)
        while len(self._characters) > 2 * BILLED_REPLIES_MAX:
            self._characters.popitem(last=False)

    def blocks_of(self, message: Json, place: object) -> list[Block]:
        blocks = _message_blocks(message)
        if message["role"] == "assistant" and blocks:
            billed = self._characters.get((_identity(message), place), 0) or self._characters.get(_identity(message), 0)
            blocks[0] = blocks[0]._replace(text=blocks[0].text + " " * (billed - characters_of(message)))
        others = _texts_below(_unmarked(message, "name", "content", "tool_calls"))
        return [*blocks, Block(None, others, False)] if others else blocks


def _identity(message: Json) -> tuple[str, ...]:
    return (text_of(message), *(str(call.get("id")) for call in message.get("tool_calls") or ()))


def blocks_of(request: Json, billed: BilledReplies, task: object, message_settings: object = None) -> list[Block]:
    """The place of a reply is its task and its position in the history.

    A change of `message_settings` invalidates the cached messages, but not the tools and the system prompt.
    """
    of_messages: list[Block] = []
    for at, message in enumerate(request["messages"]):
        settings = None if message["role"] == "system" else message_settings
        of_messages += [block._replace(context=(block.context, settings)) for block in billed.blocks_of(message, (task, at))]

    schema = ((request.get("response_format") or {}).get("json_schema") or {}).get("schema")
    given = [Block(None, compact(each), False) for each in (request.get("functions"), schema) if each]
    return _mark_last([*_json_blocks(request.get("tools")), *given, *of_messages], request)


def text_of(message: Json) -> str:
    """The content of a message, without images and other parts that are not text."""
    return "".join(str(part.get("text", "")) for part in _parts(message))


def characters_of(message: Json) -> int:
    return sum(len(block.text) for block in _message_blocks(message))


def all_prefixes(blocks: list[Block], step: int | None = None) -> Iterator[Prefix]:
    """Yields a prefix that ends with each block, and one at each multiple of `step` characters."""
    hashed, before = hashlib.blake2b(digest_size=6), 0
    for block in blocks:
        hashed.update(json.dumps(block.context, sort_keys=True).encode())
        ends = [*(range(step - before % step, len(block.text), step) if step else ()), len(block.text)]
        for start, end in zip([0, *ends], ends):
            hashed.update(block.text[start:end].encode(errors="surrogatepass"))
            yield int.from_bytes(hashed.digest(), "little") + 1, before + end
        before += len(block.text)


def marked_prefixes(blocks: list[Block]) -> tuple[list[Prefix], list[Prefix]]:
    """The prefixes that a call only reads, because they end shortly before a marker, and those that it also writes."""
    prefixes, marked = list(all_prefixes(blocks)), [at for at, block in enumerate(blocks) if block.marked]
    read = {at for marker in marked for at in range(max(0, marker - LOOKBACK_BLOCKS + 1), marker)}
    return [prefixes[at] for at in sorted(read)], [prefixes[at] for at in marked]
