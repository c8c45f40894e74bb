"""The package `openai` against the chat-completions gateway. Debian 12 lacks it, so interpreters_test.sh runs this file."""

import json
import unittest

from gateway_support import GatewayTest

TOOL_CALL = {"id": "call_1", "type": "function", "function": {"name": "search", "arguments": "{}"}}
SCRIPT = [json.dumps({"role": "assistant", "tool_calls": [TOOL_CALL]}), "done"]
# As it would be written for the real service.
TOOL_LOOP = """
    import openai

    async def tool_loop(client):
        messages = [user("x" * 4000)]
        while True:
            choice = (await client.chat.completions.create(model="small", messages=messages)).choices[0]
            if choice.finish_reason != "tool_calls":
                return choice.message.content
            await asyncio.sleep(3)
            messages += [choice.message, {"role": "tool", "tool_call_id": choice.message.tool_calls[0].id, "content": "found"}]
    """


class OpenAi(GatewayTest):
    def tool_loops(self, **settings):
        self.client(TOOL_LOOP, """
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                try:
                    async with openai.AsyncOpenAI(base_url=base_url(self, task), api_key="simulated", timeout=20) as client:
                        self.note(await tool_loop(client))
                    self.complete(task)
                except openai.APIError as error:
                    self.abandon(task, type(error).__name__)
            """, {"script": SCRIPT, "calls": {"output_tokens": 100}}, **settings)

    def test_it_waits_as_long_as_the_provider_says(self):
        self.tool_loops(requests=1, provider={"limits": {"requests": 1}, "retry_after": True})
        models = self.simulate("--strict")["outcome"]["models"]
        self.assertEqual(["done"], self.texts())
        self.assertEqual(1, len(self.emitted("call_refused")))
        self.assertAlmostEqual(62, models["tasks"]["latency_ns"]["max"] / 1e9, delta=0.05)  # a minute, and the second call

    def test_it_gives_up_after_its_two_retries(self):
        self.tool_loops(requests=1, model={"errors": "100%"})
        self.assertEqual(1, self.simulate()["outcome"]["models"]["tasks"]["failed"])
        self.assertEqual(["InternalServerError"], [each["record"]["reason"] for each in self.emitted("result_abandoned")])
        first, second, third = (each["t"] / 1e9 for each in self.emitted("call_refused"))
        self.assertTrue(0.375 < second - first < 0.52 and 0.75 < third - second < 1.02, (first, second, third))

    def test_its_retries_overcome_faults_and_are_deterministic(self):
        self.tool_loops(requests=4, faults=[{"link": "loss", "probability": "5%"},
                                            {"behaviour": "crash", "agents": "provider", "at": "1s", "until": "4s"}])
        self.assertEqual(4, self.simulate("--twice")["outcome"]["models"]["tasks"]["completed"])
        self.assertGreater(len(self.emitted("call_sent")), 8)

    def test_a_streamed_reply(self):
        self.client("import openai", """
            async def main(self):
                client = openai.AsyncOpenAI(base_url=base_url(self), api_key="simulated").with_options(base_url=base_url(self, 7))
                async with client.chat.completions.stream(**QUESTION, stream_options={"include_usage": True}) as stream:
                    completion = await stream.get_final_completion()
                self.note(completion.choices[0].message.content, completion.usage.total_tokens)
            """, {"script": ["streamed"]})
        self.assertEqual(["streamed 1002"], self.notes())


if __name__ == "__main__":
    unittest.main()
