import asyncio
import time

import pydantic
from agents import Agent, Runner, SQLiteSession, function_tool


class Place(pydantic.BaseModel):
    city: str
    degrees: int


@function_tool
def weather(city: str) -> str:
    """The weather in a city."""
    time.sleep(3)
    return "warm"


assistant = Agent(name="assistant", instructions="Be brief.", model="small", tools=[weather])


def solve(question):
    return Runner.run_sync(assistant, question).final_output


async def solve_async(question):
    return (await Runner.run(assistant, question)).final_output


async def event_times():
    events = Runner.run_streamed(assistant, "hello").stream_events()
    return [round(time.monotonic(), 1) async for each in events if each.type == "raw_response_event"]


def features():
    times = asyncio.run(event_times())
    triage = Agent(name="triage", model="small", handoffs=[assistant.clone(name="expert", output_type=Place)])
    result = Runner.run_sync(triage, "hello", session=SQLiteSession("one"))
    return {"streamed": [times[0], times[-1]], "handed_to": result.last_agent.name, "parsed": result.final_output.model_dump()}
