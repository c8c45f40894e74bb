"""An ordinary program with a tool loop. It knows nothing of Conclave."""

import time
from typing import Any

import openai

ORDER = {"type": "object", "properties": {"number": {"type": "integer"}}, "required": ["number"]}
TOOLS: Any = [{"type": "function", "function": {"name": "find_order", "parameters": ORDER}}]


def answer(client: openai.OpenAI, question: str) -> str | None:
    messages: list[Any] = [{"role": "user", "content": question}]
    while True:
        reply = client.chat.completions.create(model="small", messages=messages, tools=TOOLS).choices[0].message
        if not reply.tool_calls:
            return reply.content
        messages.append(reply)
        for call in reply.tool_calls:
            time.sleep(3)  # stands for a query
            messages.append({"role": "tool", "tool_call_id": call.id, "content": "shipped"})
