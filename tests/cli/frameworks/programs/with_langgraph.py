import asyncio
import time

import pydantic
from langchain_openai import ChatOpenAI
from langgraph.prebuilt import create_react_agent


class Place(pydantic.BaseModel):
    city: str
    degrees: int


def weather(city: str) -> str:
    """The weather in a city."""
    time.sleep(3)
    return "warm"


model = ChatOpenAI(model="small")
graph = create_react_agent(model, [weather])


def solve(question):
    return graph.invoke({"messages": [question]})["messages"][-1].content


async def solve_async(question):
    return (await graph.ainvoke({"messages": [question]}))["messages"][-1].content


async def event_names():
    return [each["event"] async for each in graph.astream_events({"messages": ["hello"]})]


def duration(function):
    began = time.monotonic()
    function()
    return round(time.monotonic() - began, 1)


def features():
    with_id = f"Explain the message {model.invoke('hello').id}"
    return {"parsed": model.with_structured_output(Place).invoke(with_id).model_dump(),
            "batch": duration(lambda: model.batch(["hello"] * 5)), "tool_events": asyncio.run(event_names()).count("on_tool_end"),
            "streamed": duration(lambda: list(graph.stream({"messages": ["hello"]}, stream_mode="messages"))),
            "responses": ChatOpenAI(model="small", use_responses_api=True).invoke("hello").usage_metadata["output_tokens"]}
