"""It needs the packages openai and greenlet. Speeds and prices are invented."""

import time
from typing import Any

import openai

import conclave.gateway
from conclave.models import ModelAgent

client = openai.OpenAI(base_url="http://gateway/v1", api_key="simulated")
ORDER = {"type": "object", "properties": {"number": {"type": "integer"}}, "required": ["number"]}
TOOLS: Any = [{"type": "function", "function": {"name": "find_order", "parameters": ORDER}}]


def answer(question: str) -> str | None:
    """Your program, which knows nothing of Conclave."""
    messages: list[Any] = [{"role": "user", "content": question}]
    while True:
        completion = client.chat.completions.create(model="small", messages=messages, tools=TOOLS)
        reply = completion.choices[0].message
        if not reply.tool_calls:
            return reply.content
        messages.append(reply)
        for call in reply.tool_calls:
            time.sleep(3)  # stands for a query
            messages.append({"role": "tool", "tool_call_id": call.id, "content": "shipped"})


@conclave.protocol("assistant")
class Assistant(ModelAgent):
    def on_request(self, number: int, payload_bytes: int) -> None:
        task = self.begin_task(number)
        try:
            answer("Where is my order?")
            self.complete(task)
        except openai.RateLimitError:
            self.abandon(task, "rate limit")


MODEL = {"name": "small", "first_token": "1s", "per_token": "10ms",
         "prices": {"input": 1, "output": 10}}
SCENARIO = {
    "python": [__file__], "stop_at": "1h",
    "agents": [
        {"group": "provider", "stack": ["model_provider"],
         "model_provider": {"models": [MODEL], "limits": {"requests": 60}, "retry_after": True}},
        {"group": "gateway", "stack": ["chat_gateway"],
         "chat_gateway": {"calls": {"input_tokens": 1000, "output_tokens": 100}}},
        {"group": "user", "count": 10, "stack": ["assistant"],
         "workload": {"requests": 30, "every": "20s"}},
    ],
}

if __name__ == "__main__":
    for agents in (8, 10, 12, 16):
        run = conclave.run(SCENARIO, set={"agents.user.count": agents}, trace=False)
        run.assert_passed()
        tasks, cost = run.outcome["models"]["tasks"], run.outcome["models"]["cost"]
        print(f"{agents} agents: {tasks['completed']} tasks completed, "
              f"{tasks['failed']} failed, cost {cost:.2f}")
