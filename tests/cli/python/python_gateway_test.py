"""Client code with aiohttp and httpx against the chat-completions gateway. tests/installed/openai_client_test.py has `openai`."""

import json
import unittest

from gateway_support import GatewayTest
from sizes import in_both_sizes, sample

# Each has post(), which returns the status, the headers and the text.
HTTPX = """
    import httpx

    class Http(httpx.AsyncClient):
        def __init__(self, timeout=600):
            super().__init__(timeout=timeout)

        async def post(self, url, body):
            response = await super().post(url + "/chat/completions", json=body)
            return response.status_code, response.headers, response.text

    BROKEN = httpx.TransportError
    """
AIOHTTP = """
    import aiohttp

    class Http:
        def __init__(self, timeout=600):
            self.session = aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=timeout))

        async def __aenter__(self):
            return self

        async def __aexit__(self, *exception):
            await self.session.close()

        async def post(self, url, body):
            async with self.session.post(url + "/chat/completions", json=body) as response:
                return response.status, response.headers, await response.text()

    BROKEN = aiohttp.ClientError, asyncio.TimeoutError
    """
# One connection without a library, which starts quickly.
PLAIN = """
    import re

    async def exchange(agent, *pieces):
        reader, writer = await asyncio.open_connection("gateway[0]", 80)
        for piece in pieces:
            writer.write(piece.encode())
            await asyncio.sleep(0.01)
        answers = re.split("HTTP/1.1 (?=[0-9])", (await reader.read()).decode())[1:]
        writer.close()
        return [(int(each[:3]), each.partition("\\r\\n\\r\\n")[2]) for each in answers]

    async def post(agent, body, path="POST /v1/chat/completions"):
        text = body if isinstance(body, str) else json.dumps(body)
        (status, answer), = await exchange(agent, f"{path} HTTP/1.0\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n{text}")
        return status, json.loads(answer)
    """


class Libraries(GatewayTest):
    def test_a_task_of_two_calls_on_one_connection(self):
        methods = """
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                async with Http() as http:
                    for _ in range(2):
                        status, _, text = await http.post(base_url(self, task), QUESTION)
                        await asyncio.sleep(3)
                completion = json.loads(text)
                self.note(status, completion["usage"]["prompt_tokens"], completion["usage"]["total_tokens"])
                self.accept(answer_of(completion["id"]))
            """
        for code in (HTTPX, AIOHTTP):
            self.client(code, methods, requests=3)
            result = self.simulate("--strict")
            tasks = result["outcome"]["models"]["tasks"]
            self.assertEqual(["200 1000 1100"] * 3, self.texts())
            self.assertEqual(3, self.connections())
            self.assertEqual((3, 0.004, 0.004), (tasks["completed"], tasks["cost"]["min"], tasks["cost"]["max"]))
            self.assertAlmostEqual(10.02, tasks["latency_ns"]["max"] / 1e9, delta=0.001)  # and ten trips of 2 ms
            self.assertEqual(3, result["outcome"]["models"]["answers"]["correct"])

    @in_both_sizes
    def test_a_client_that_obeys_retry_after_is_admitted(self):
        methods = """
            async def main(self):
                async with Http() as http:
                    for _ in range(3):
                        status, headers, text = await http.post(base_url(self), QUESTION)
                        self.note(status, headers.get("Retry-After"), json.loads(text).get("error", {}).get("code"))
                        await asyncio.sleep(int(headers.get("Retry-After", 0)))
            """
        for code in sample((HTTPX, AIOHTTP), 2):
            self.client(code, methods, provider={"limits": {"requests": 1}, "retry_after": True})
            self.assertEqual(["200 None None", "429 58 rate_limit_exceeded", "200 None None"], self.notes())

    @in_both_sizes
    def test_all_tasks_complete_under_faults(self):
        methods = """
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                async with Http(timeout=10) as http:
                    while True:
                        try:
                            status, _, _ = await http.post(base_url(self, task), QUESTION)
                        except BROKEN:
                            status = "broken"
                        self.note(status)
                        if status == 200:
                            return self.complete(task)
                        await asyncio.sleep(1)
            """
        faults = [{"link": "loss", "probability": "10%"}, {"link": "duplicate", "probability": "10%"},
                  {"behaviour": "crash", "agents": "gateway", "at": "1500ms", "until": "4s", "state": "lost"},
                  {"behaviour": "crash", "agents": "provider", "at": "5s", "until": "8s"}]
        # Only a call that is in progress gets the status 500, and the libraries' timing decides when one is.
        faults += [{"behaviour": "crash", "agents": "provider", "at": f"{at}s", "lasts": "100ms"} for at in range(9, 30, 2)]
        for code in sample((HTTPX, AIOHTTP), 2, 1):
            self.client(code, methods, requests=8, faults=faults)
            result = self.simulate("--twice")
            self.assertEqual(8, result["outcome"]["models"]["tasks"]["completed"])
            self.assertEqual({"200", "500", "broken"}, set(self.texts()))

    def test_a_timeout_abandons_the_call(self):
        self.client(HTTPX, """
            async def main(self):
                try:
                    await Http(timeout=0.5).post(base_url(self), QUESTION)
                except httpx.ReadTimeout:
                    self.note(round(self.now, 1))
            """, provider={"abandoned": "free"})
        self.assertEqual(["0.5"], self.notes())
        self.assertEqual([("cancelled", 0)], [(each["record"]["result"], each["record"]["cost"])
                                              for each in self.emitted("call_closed")])


class Replies(GatewayTest):
    def main(self, body, code="", **settings):
        self.client(PLAIN + code, "async def main(self):\n" + body, **settings)
        return self.notes()

    def test_a_script_follows_the_turns_and_gives_the_output_tokens(self):
        tool = {"role": "assistant", "tool_calls": [{"id": "a", "type": "function", "function": {"name": "f", "arguments": "{}"}}]}
        notes = self.main("""
            messages = [user("hello")]
            for most in (None, None, 2):
                _, completion = await post(self, {"model": "small", "messages": messages, "max_tokens": most})
                choice, = completion["choices"]
                messages.append(choice["message"])
                messages += [{"role": "tool", "tool_call_id": call["id"]} for call in messages[-1].get("tool_calls", ())]
                self.note(choice["finish_reason"], choice["message"]["content"], completion["usage"]["completion_tokens"])
            """, gateway={"script": [json.dumps(tool), "twelve chars"]})
        self.assertEqual(["tool_calls None 18", "stop twelve chars 3", "length twelve c 2"], notes)

    def test_a_subclass_computes_its_replies(self):
        notes = self.main("""
            self.note((await post(self, {"model": "any", "messages": [user("abc")]}))[1]["choices"][0]["message"]["content"])
            """, """
    @conclave.protocol("mirror")
    class Mirror(ChatGateway):
        def respond(self, request):
            return request["messages"][-1]["content"][::-1]
    """, protocol="mirror", gateway={"caller": {"model": "small"}})
        self.assertEqual(["cba"], notes)

    def test_recorded_replies(self):
        self.write("replies.jsonl", json.dumps({"key": "plan it", "text": "1. read", "input_tokens": 70, "output_tokens": 9}))
        notes = self.main("""
            _, completion = await post(self, {"model": "small", "messages": [user([{"type": "text", "text": "plan it"}])]})
            self.note(completion["choices"][0]["message"]["content"], completion["usage"]["total_tokens"])
            status, failure = await post(self, {"model": "small", "messages": [user("plan if")]})
            self.note(status, "plan it" in failure["error"]["message"])
            """, gateway={}, provider={"replies": "replies.jsonl"})
        self.assertEqual(["1. read 79", "400 True"], notes)

    def test_the_cache_holds_the_prefixes_of_earlier_requests(self):
        notes = self.main("""
            first, second = user("x" * 4000), user("y" * 400)
            for wait, messages in (0, [first]), (0, [first, second]), (0, [second, first]), (400, [first, second]):
                await asyncio.sleep(wait)
                _, completion = await post(self, {"model": "small", "messages": messages})
                self.note(completion["usage"]["prompt_tokens_details"]["cached_tokens"])
            """, model={"cache": {"lifetime": "5min"}})
        self.assertEqual(["0", "1000", "0", "0"], notes)

    def test_the_gateway_retries_only_if_it_is_told_to(self):
        for caller, calls in (({"timeout": "1min"}, 1), ({"retries": 2}, 3)):
            notes = self.main("    self.note((await post(self, QUESTION))[0])", model={"errors": "100%"},
                              gateway={"caller": caller, "calls": {"output_tokens": 1}})
            self.assertEqual((["500"], calls), (notes, len(self.emitted("call_sent"))))

    def test_errors(self):
        notes = self.main("""
            long = {**QUESTION, "messages": [user("x" * 9000)]}
            for body in ("{", [], {"model": "small"}, {**QUESTION, "n": 2}, {**QUESTION, "max_tokens": 0},
                         {**QUESTION, "model": "large"}, long, QUESTION):
                status, answer = await post(self, body)
                self.note(status, answer["error"]["param"], answer["error"]["code"])
            paths = "/v1/images", "/agents/3/tasks/1/v1/chat/completions"
            statuses = [(await post(self, QUESTION, f"POST {path}"))[0] for path in paths]
            self.note(*statuses, (await post(self, "", "GET /v1/models"))[1]["data"][0]["id"])
            """, model={"context_window": 2000}, provider={"spending_limit": 0.001})
        self.assertEqual(["400 None None", "400 None None", "400 messages None", "400 n None", "400 max_tokens None",
                          "404 model model_not_found", "400 messages context_length_exceeded", "429 None insufficient_quota",
                          "404 404 small"], notes)
        self.assertIn("has no model `large`: expected one of small", (self.folder / "run/verdict.json").read_text())

    def test_a_client_that_waits_for_the_status_100_gets_it(self):
        notes = self.main(r"""
            head = "GET /v1/models HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\nConnection: close\r\n\r\n"
            self.note([status for status, _ in await exchange(self, head, "{", "}")])
            await post(self, QUESTION)
            """)
        self.assertEqual(["[100, 200]"], notes)

    def test_a_compressed_body_is_rejected_as_such(self):
        notes = self.main(r"""
            (status, text), = await exchange(self, "POST /v1/chat/completions HTTP/1.0\r\nContent-Encoding: gzip\r\n\r\n")
            self.note(status, "without compression" in text)
            await post(self, QUESTION)
            """)
        self.assertEqual(["415 True"], notes)

    def test_chunks_pipelining_and_malformed_requests(self):
        notes = self.main(r"""
            text = json.dumps({"model": "small", "messages": [user("hi")]})
            chunked = "POST /v1/chat/completions HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
            chunked += f"a;x=y\r\n{text[:10]}\r\n{len(text) - 10:x}\r\n{text[10:]}\r\n0\r\nTrailer: 1\r\n\r\n"
            last = "GET /v1/models HTTP/1.1\r\nConnection: close\r\n\r\n"
            for pieces in ([*chunked, chunked + last], ["hello\r\n\r\n"], ["GET / HTTP/1.1\r\nContent-Length: -1\r\n\r\n"],
                           ["x" * 65536]):
                self.note([status for status, _ in await exchange(self, *pieces)])
            """)
        self.assertEqual(["[200, 200, 200]", "[400]", "[400]", "[400]"], notes)


if __name__ == "__main__":
    unittest.main()
