import asyncio
import time

import litellm

litellm.telemetry = False
CITY = {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}
TOOLS = [{"type": "function", "function": {"name": "weather", "parameters": CITY}}]
HELLO = [{"role": "user", "content": "hello"}]


def solve(question):
    messages = [{"role": "user", "content": question}]
    while True:
        reply = litellm.completion(model="openai/small", messages=messages, tools=TOOLS).choices[0].message
        if not reply.tool_calls:
            return reply.content
        time.sleep(3)
        messages += [reply, {"role": "tool", "tool_call_id": reply.tool_calls[0].id, "content": "warm"}]


async def solve_async(question):
    messages = [{"role": "user", "content": question}]
    while True:
        reply = (await litellm.acompletion(model="openai/small", messages=messages, tools=TOOLS)).choices[0].message
        if not reply.tool_calls:
            return reply.content
        await asyncio.sleep(3)
        messages += [reply, {"role": "tool", "tool_call_id": reply.tool_calls[0].id, "content": "warm"}]


def router(*models, **options):
    return litellm.Router([{"model_name": name, "litellm_params": {"model": f"openai/{name}", "api_key": f"key {at}"}}
                           for at, name in enumerate(models)], num_retries=0, **options)


async def last_error(keys):
    for _ in range(6):
        error, = await asyncio.gather(keys.acompletion("broken", HELLO), return_exceptions=True)
    return type(error).__name__


def features():
    times = [round(time.monotonic(), 1) for _ in litellm.completion("openai/small", HELLO, stream=True)]
    sizes = router("small", "large", context_window_fallbacks=[{"small": ["large"]}])
    return {"streamed": [times[0], times[-1]], "overflow": sizes.completion("small", HELLO, max_tokens=1000).model,
            "cooling": asyncio.run(last_error(router("broken", "broken", allowed_fails=1, cooldown_time=60))),
            "anthropic": litellm.completion("anthropic/large", HELLO, api_base="http://gateway").usage.completion_tokens}
