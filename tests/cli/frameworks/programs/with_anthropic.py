import asyncio
import time

import anthropic
import pydantic

CITY = {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}
SETTINGS = {"model": "small", "max_tokens": 500, "tools": [{"name": "weather", "input_schema": CITY}]}
HELLO = [{"role": "user", "content": "hello"}]
client, async_client = anthropic.Anthropic(), anthropic.AsyncAnthropic()


class Place(pydantic.BaseModel):
    city: str
    degrees: int


def with_result(reply):
    return [{"role": "assistant", "content": reply.content},
            {"role": "user", "content": [{"type": "tool_result", "tool_use_id": reply.content[0].id, "content": "warm"}]}]


def solve(question):
    messages = [{"role": "user", "content": question}]
    while (reply := client.messages.create(messages=messages, **SETTINGS)).stop_reason == "tool_use":
        time.sleep(3)
        messages += with_result(reply)
    return reply.content[0].text


async def solve_async(question):
    messages = [{"role": "user", "content": question}]
    while (reply := await async_client.messages.create(messages=messages, **SETTINGS)).stop_reason == "tool_use":
        await asyncio.sleep(3)
        messages += with_result(reply)
    return reply.content[0].text


def features():
    with client.messages.stream(messages=HELLO, **SETTINGS) as stream:
        times = [round(time.monotonic(), 1) for _ in stream]
        reply = stream.get_final_message()
    parsed = client.messages.parse(model="small", max_tokens=500, messages=HELLO, output_format=Place).parsed_output
    return {"streamed": [times[0], times[-1], reply.content[0].input, reply.usage.output_tokens], "parsed": parsed.model_dump(),
            "counted": client.messages.count_tokens(model="small", messages=HELLO).input_tokens}
