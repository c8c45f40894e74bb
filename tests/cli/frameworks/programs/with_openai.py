import asyncio
import time

import openai
import pydantic

CITY = {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}
TOOLS = [{"type": "function", "function": {"name": "weather", "parameters": CITY}}]
HELLO = [{"role": "user", "content": "hello"}]
client, async_client = openai.OpenAI(), openai.AsyncOpenAI()


class Place(pydantic.BaseModel):
    city: str
    degrees: int


def solve(question):
    messages = [{"role": "user", "content": question}]
    while True:
        reply = client.chat.completions.create(model="small", messages=messages, tools=TOOLS).choices[0].message
        if not reply.tool_calls:
            return reply.content
        time.sleep(3)
        messages += [reply, {"role": "tool", "tool_call_id": reply.tool_calls[0].id, "content": "warm"}]


async def solve_async(question):
    messages = [{"role": "user", "content": question}]
    while True:
        reply = (await async_client.chat.completions.create(model="small", messages=messages, tools=TOOLS)).choices[0].message
        if not reply.tool_calls:
            return reply.content
        await asyncio.sleep(3)
        messages += [reply, {"role": "tool", "tool_call_id": reply.tool_calls[0].id, "content": "warm"}]


def features():
    with client.responses.stream(model="small", input="hello", text_format=Place) as stream:
        times = [round(time.monotonic(), 1) for _ in stream]
        response = stream.get_final_response()
    parsed = client.chat.completions.parse(model="small", messages=HELLO, response_format=Place).choices[0].message.parsed
    return {"streamed": [times[0], times[-1], response.output_parsed.model_dump()], "parsed": parsed.model_dump(),
            "continued": client.responses.create(model="small", input="and?", previous_response_id=response.id).status,
            "dimensions": len(client.embeddings.create(model="small", input="hello").data[0].embedding),
            "azure": openai.AzureOpenAI(api_version="2024-10-21").chat.completions.create(model="large", messages=HELLO).model}
