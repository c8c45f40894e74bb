"""The length of a prompt, and the prefixes of it that a provider can cache."""

import collections
import hashlib
import json
from typing import Iterator, NamedTuple

from ._api_request import Json, compact

BILLED_REPLIES_MAX = 100_000  # of one gateway
CACHE_STEP_TOKENS = 128
LOOKBACK_BLOCKS = 20
MARKER = "cache_control"
Prefix = tuple[int, int]  # a hash, and the number of characters


class Block(NamedTuple):
    context: object  # distinguishes it besides its text, and takes no tokens
    text: str
    marked: bool


def _unmarked(item: Json, *without: str) -> Json:
    return {name: value for name, value in item.items() if name not in (MARKER, *without) and value is not None}


def _parts(message: Json) -> list[Json]:
    content = message.get("content")
    if isinstance(content, list):
        return [part for part in content if isinstance(part, dict)]
    return [] if content is None else [{"text": content}]


def _json_blocks(items: list[Json] | None) -> Iterator[Block]:
    if items:
        yield Block(None, compact([_unmarked(each) for each in items]), any(each.get(MARKER) for each in items))


def _message_blocks(message: Json) -> list[Block]:
    context = message["role"], message.get("name"), message.get("tool_call_id")
    blocks = [Block((context, _unmarked(part, "type", "text")), str(part.get("text", "")), bool(part.get(MARKER)))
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
        return blocks


def _identity(message: Json) -> tuple[str, ...]:
    return (text_of(message), *(str(call.get("id")) for call in message.get("tool_calls") or ()))


def blocks_of(request: Json, billed: BilledReplies, task: object) -> list[Block]:
    """The place of a reply is its task and its position in the history."""
    of_messages = (block for at, message in enumerate(request["messages"]) for block in billed.blocks_of(message, (task, at)))
    return _mark_last([*_json_blocks(request.get("tools")), *of_messages], request)


def text_of(message: Json) -> str:
    """The content of a message, without images and other parts that are not text."""
    return "".join(str(part.get("text", "")) for part in _parts(message))


def characters_of(message: Json) -> int:
    return sum(len(block.text) for block in _message_blocks(message))


def all_prefixes(blocks: list[Block], step: int | None = None) -> Iterator[Prefix]:
    """One ends with each block, and one at each multiple of `step` characters."""
    hashed, before = hashlib.blake2b(digest_size=6), 0
    for block in blocks:
        hashed.update(json.dumps(block.context, sort_keys=True).encode())
        ends = [*(range(step - before % step, len(block.text), step) if step else ()), len(block.text)]
        for start, end in zip([0, *ends], ends):
            hashed.update(block.text[start:end].encode(errors="surrogatepass"))
            yield int.from_bytes(hashed.digest(), "little") + 1, before + end
        before += len(block.text)


def marked_prefixes(blocks: list[Block]) -> tuple[list[Prefix], list[Prefix]]:
    """Those that a call only reads, because they end shortly before a marker, and those that it also writes."""
    prefixes, marked = list(all_prefixes(blocks)), [at for at, block in enumerate(blocks) if block.marked]
    read = {at for marker in marked for at in range(max(0, marker - LOOKBACK_BLOCKS + 1), marker)}
    return [prefixes[at] for at in sorted(read)], [prefixes[at] for at in marked]
