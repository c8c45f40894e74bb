"""OpenAI's embeddings API. Equal inputs have equal vectors of length 1, and all others are nearly orthogonal."""

import base64
import hashlib
import json
import math
import struct

from ._api_dialect import Completion, Dialect
from ._api_request import Json, count, field, require

DEFAULT_DIMENSIONS, DIMENSIONS_MAX, INPUTS_MAX = 1536, 8192, 2048


class Embeddings(Dialect):
    def read(self, body: Json) -> list[str | list[int]]:
        """Returns the inputs, each as a text or as tokens."""
        given = field(body, "input", str, list)
        self._inputs: list[str | list[int]] = [given] if _is_input(given) else list(given)
        require(body, "input", 1 <= len(self._inputs) <= INPUTS_MAX and all(map(_is_input, self._inputs)),
                f"1 to {INPUTS_MAX} texts or lists of tokens that are not empty")

        self._dimensions = count(body, "dimensions", DIMENSIONS_MAX) or DEFAULT_DIMENSIONS
        self._packed = body.get("encoding_format") == "base64"
        return self._inputs

    def whole(self, completion: Completion) -> Json:
        data = [{"object": "embedding", "index": at, "embedding": self._vector(each)} for at, each in enumerate(self._inputs)]
        usage = dict.fromkeys(("prompt_tokens", "total_tokens"), completion.tokens.input)
        return {"object": "list", "data": data, "model": completion.model, "usage": usage}

    def _vector(self, given: object) -> str | list[float]:
        values = [byte - 127.5 for byte in hashlib.shake_128(json.dumps(given).encode()).digest(self._dimensions)]
        length = math.sqrt(sum(value * value for value in values))
        vector = [round(value / length, 8) for value in values]
        return base64.b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode() if self._packed else vector


def _is_input(given: object) -> bool:
    return bool(given) and (isinstance(given, str) or (isinstance(given, list) and all(type(each) is int for each in given)))
