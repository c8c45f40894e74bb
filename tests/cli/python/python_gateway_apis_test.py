"""The gateway's APIs, streams and rules, and clients that agents share. tests/cli/frameworks has the real frameworks."""

import json
import textwrap
import unittest

import jsonschema
from gateway_support import GatewayTest
from support import OK

CLIENT = """
    import http.client, time

    CITY = {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}
    TOOLS = [{"type": "function", "function": {"name": name, "parameters": CITY}} for name in "fg"]
    MARK = {"cache_control": {"type": "ephemeral"}}

    def send(path="/v1/chat/completions", **fields):
        connection = http.client.HTTPConnection("gateway", timeout=30)
        connection.request("POST", path, json.dumps({**QUESTION, **fields}), {"Connection": "close"})
        return connection.getresponse()

    def post(*path, **fields):
        return json.load(send(*path, **fields))

    def message(**fields):
        return post(**fields)["choices"][0]["message"]

    def events(*path, **fields):
        began = time.monotonic()
        return [(round(time.monotonic() - began, 1), json.loads(line[5:])) for line in send(*path, stream=True, **fields)
                if line.startswith(b"data: {")]
    """


class ApiTest(GatewayTest):
    def values(self, body, **settings):
        """What the body yields."""
        main = "def main(self):\n    self.note(json.dumps(list(self.body())))\ndef body(self):\n"
        self.client(CLIENT, main + textwrap.indent(textwrap.dedent(body), "    "), **settings)
        return json.loads(*self.notes())


class SharedClients(GatewayTest):
    def test_each_agent_has_its_own_connections_and_each_task_its_own_cost(self):
        self.client("""
            import functools, aiohttp, httpx, requests
            URL = "http://gateway/v1/chat/completions"
            SYNC, POOL, session = (httpx.Client(), requests.Session()), httpx.AsyncClient(), functools.cache(aiohttp.ClientSession)
            """, """
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                await asyncio.sleep(2.5 * self.id)
                for _ in range(number):
                    *_, last = await asyncio.gather(*(asyncio.to_thread(each.post, URL, json=QUESTION) for each in SYNC),
                                                    POOL.post(URL, json=QUESTION), session().post(URL, json=QUESTION))
                    completion = await last.json()
                self.accept(answer_of(completion["id"]))
            """, requests=2)
        result = self.simulate("--strict", "--set", "agents.user.count=3", "--set", "agents.user.workload.every=3s")
        tasks = result["outcome"]["models"]["tasks"]
        self.assertEqual((6, 0.008, 0.016, 0),
                         (tasks["completed"], tasks["cost"]["min"], tasks["cost"]["max"], tasks["unattributed_cost"]))
        self.assertEqual(3 * 4, self.connections())

    def test_a_truncated_completion_is_undecided(self):
        self.client(CLIENT, """
            def main(self):
                for number, most in enumerate((99, 100), 1):
                    self.begin_task(number)
                    self.accept(answer_of(post(max_tokens=most)["id"]))
                self.begin_task(3)
                self.accept(answer_of(events(max_tokens=99)[0][1]["id"]))
            """)
        answers = self.simulate()["outcome"]["models"]["answers"]
        self.assertEqual((1, 0, 2), (answers["correct"], answers["accepted_wrong"], answers["undecided"]))

    def test_a_call_that_belongs_to_no_single_task_is_noted(self):
        self.client(CLIENT, "def main(self):\n    post(), self.begin_task(1)", gateway={})
        self.assertIn("unattributed_calls", {each["kind"] for each in self.simulate()["advisories"]})


class Placeholders(GatewayTest):
    def figures(self, gateway):
        """The costs and the latencies of a run with two tasks."""
        self.client(CLIENT, """
            async def on_request(self, number, payload_bytes):
                self.begin_task(number)
                self.accept(answer_of((await asyncio.to_thread(post))["id"]))
            """, gateway=gateway, requests=2, over_time={"every": "1h"})
        result = self.simulate("--strict")
        models, performance = result["outcome"]["models"], result["performance"]
        small, series = models["providers"]["provider"]["models"]["small"], result["over_time"]["model_requests"]
        self.assertEqual((2, 2), (performance["completed"], models["answers"]["correct"]))

        costs = [models["cost"], models["tasks"]["cost"]["mean"], models["answers"]["cost_per_correct"], small["cost"],
                 models["purposes"]["work"]["cost"], performance["cost_per_unit"]]
        latencies = [models["latency_ns"], models["call_latency_ns"], models["tasks"]["latency_ns"], small["call_latency_ns"],
                     performance["latency_ns"], result["work_timing"]["model_requests"]["latency_ns"], series["latency_ns"]]
        return [*costs, *(each["mean"] for each in latencies), series["steps"][0]["latency_ns"]]

    def test_cost_and_latency_are_known_only_if_the_replies_have_a_length(self):
        self.assertEqual({None}, set(self.figures({})))
        for gateway in ({"calls": {"output_tokens": 100}}, {"script": ["Paris"]}):
            self.assertNotIn(None, self.figures(gateway))

    def test_the_summary_says_what_to_give_and_the_run_has_a_page(self):
        self.figures({})
        for more in ((), ("--verbose", "--waits")):
            shown = self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace", *more)).stdout
            self.assertIn("cost and latency unknown: 2 replies had no stated length", shown)
            self.assertNotRegex(shown, r"(latency|per task:) +median")
        self.expect(OK, self.conclave("report", "run"))


class Streams(ApiTest):
    TIMES = "yield from sorted({at for at, _ in events()})"

    def test_each_api_streams_at_the_models_rate(self):
        chat, responses, messages = self.values("""
            yield events()
            yield events("/v1/responses", input="hello")
            yield events("/v1/messages", max_tokens=200)
            """, gateway={"script": ["abcd" * 100], "caller": {"timeout": "1.5s"}})
        for events in (chat, responses, messages):
            self.assertEqual([tenths / 10 for tenths in range(10, 21)], sorted({at for at, _ in events}))
        pieces = ["abcd", *["abcd" * 10] * 9, "abcd" * 9]
        self.assertEqual(pieces, [each["choices"][0]["delta"]["content"] for _, each in chat[1:-1]])
        self.assertEqual(pieces, [each["delta"] for _, each in responses if "delta" in each])
        self.assertEqual(pieces, [each["delta"]["text"] for _, each in messages[2:-3]])
        self.assertEqual(["response.completed", "message_stop"], [each[-1][1]["type"] for each in (responses, messages)])

    def test_a_stall(self):
        stall = {"behaviour": "stalled_replies", "agents": "provider", "after_tokens": 50}
        gateway = {"calls": {"output_tokens": 100}, "chunk_interval": "400ms", "caller": {"timeout": "20s", "retries": 1}}
        self.assertEqual([1, 1.4, 11.8, 12], self.values(self.TIMES, gateway=gateway, faults=[{**stall, "by": "10s"}]))
        (at, last), = self.values("yield events()[-1]", gateway=gateway, faults=[stall])
        self.assertEqual((21.4, "server_error", 1), (at, last["error"]["type"], len(self.emitted("call_sent"))))


class GeneratedReplies(ApiTest):
    def test_a_tool_loop_ends_in_each_api_and_needs_its_whole_history(self):
        self.assertEqual(['{"city":"text"}', False, "g", 400, 400, "{\"ci", "message", 400, "end_turn", 400], self.values("""
            first = message(tools=TOOLS)
            call, = first["tool_calls"]
            history = [user("a"), first, {"role": "tool", "tool_call_id": call["id"], "content": "b"}]
            yield call["function"]["arguments"]
            yield "tool_calls" in message(tools=TOOLS, messages=history)
            yield message(tools=TOOLS, messages=history, tool_choice="required")["tool_calls"][0]["function"]["name"]
            yield from (send(messages=each).status for each in (history[:2], history[::2]))
            yield message(tools=TOOLS, max_tokens=1)["tool_calls"][0]["function"]["arguments"]

            tools = [{"type": "function", "name": "f", "parameters": CITY}]
            first = post("/v1/responses", input="a", tools=tools)
            result = [{"type": "function_call_output", "call_id": first["output"][0]["call_id"], "output": "b"}]
            yield post("/v1/responses", input=result, tools=tools, previous_response_id=first["id"])["output"][0]["type"]
            yield send("/v1/responses", input=result).status

            settings = {"tools": [{"name": "f", "input_schema": CITY}], "max_tokens": 200}
            first = post("/v1/messages", **settings)
            history = [user("a"), first, user([{"type": "tool_result", "tool_use_id": first["content"][0]["id"]}])]
            yield post("/v1/messages", messages=history, **settings)["stop_reason"]
            yield send("/v1/messages", messages=history[::2], **settings).status
            """))

    def test_a_tool_loop_ends_if_its_history_returns_as_text(self):
        self.assertEqual([["f", "g"], ["f", None], "g", "f"], self.values("""
            def called(history, **fields):
                calls = message(tools=TOOLS, messages=history, **fields).get("tool_calls")
                return calls and calls[0]["function"]["name"]

            said = {"role": "assistant", "content": "Calling a tool"}
            for choice in ("required", "auto"):
                yield [called(each, tool_choice=choice) for each in ([user(choice)], [user(choice), said, user("Observation")])]
            yield called([user("unknown"), said, user("Observation")], tool_choice="required")
            yield called([user("an earlier chat"), said, user("a new question")])
            """))

    def test_a_generated_call_that_keeps_repeating_is_noted(self):
        for text, is_noted in (("'step ' * turn", True), ("'a question'", False)):
            self.values(f"yield [message(tools=TOOLS, messages=[user({text})]) and 0 for turn in range(7)]")
            self.assertEqual(is_noted, "repeated_tool_call" in (self.folder / "run/verdict.json").read_text())

    def test_every_text_of_a_prompt_counts(self):
        counts = self.values("""
            text = "word" * 10000
            parts = [{"type": "text", "text": text}]
            document = {"type": "document", "source": {"type": "text", "media_type": "text/plain", "data": text}}
            used = {"role": "assistant", "content": [{"type": "tool_use", "id": "t", "name": "read", "input": {}}]}
            for messages in ([user([document])], [user([{"type": "document", "source": {"type": "content", "content": parts}}])],
                             [user([{"type": "search_result", "source": "notes", "title": "notes", "content": parts}])],
                             [user("a"), used, user([{"type": "tool_result", "tool_use_id": "t", "content": [document]}])]):
                yield post("/v1/messages", max_tokens=100, messages=messages)["usage"]["input_tokens"]
            schema = {"type": "json_schema", "name": "answer", "schema": {"type": "object", "description": text}}
            for fields in ({"input": [user("a"), {"type": "custom_tool_call_output", "call_id": text, "output": text}]},
                           {"input": [{"type": "shell_call_output", "call_id": "c", "output": [{"stdout": text}]}]},
                           {"input": "a", "text": {"format": schema}}):
                yield post("/v1/responses", **fields)["usage"]["input_tokens"]
            yield post(messages=[{**user("a"), "reasoning_content": text}], temperature=0.5)["usage"]["prompt_tokens"]
            """)
        self.assertEqual([10_000] * 8, [round(each, -2) for each in counts])
        self.assertNotIn("unsimulated_api_feature", (self.folder / "run/verdict.json").read_text())

    def test_what_would_change_a_bill_and_is_not_simulated_is_noted(self):
        self.assertEqual([0], self.values("""
            image = {"type": "image_url", "image_url": {"url": "data:" + "a" * 4000}}
            yield post(messages=[user([image])], service_tier="flex", reasoning_effort=None)["usage"]["prompt_tokens"]
            post("/v1/responses", input="a", tools=[{"type": "custom", "name": "f"}], tool_choice="required")
            post("/v1/messages", max_tokens=9, system=[{"type": "text", "text": "a", "cache_control": {"ttl": "1h"}}])
            """))
        noted = [each["text"] for each in self.simulate("--strict")["advisories"] if each["kind"] == "unsimulated_api_feature"]
        self.assertEqual(["ttl: 1h", "custom", "service_tier", "image_url"], [text.split("`")[1] for text in noted])

    def test_a_reply_returns_in_the_history_with_its_billed_length(self):
        self.assertEqual([1, 102, 153], self.values("""
            history = [user("four")]
            for most in (None, 50, None):
                completion = post(messages=history, max_tokens=most)
                history += [completion["choices"][0]["message"], user("four")]
                yield completion["usage"]["prompt_tokens"]
            http.client.socket.socket().connect_ex(("gateway", 443))
            """))
        self.assertIn("refused a connection to port 443", (self.folder / "run/verdict.json").read_text())

    def test_a_reply_fits_its_schema(self):
        node = {"$ref": "#/$defs/node"}
        properties = {
            "children": {"type": "array", "items": node}, "next": {"anyOf": [node, {"type": "null"}]},
            "code": {"type": "string", "pattern": r"^[A-Z]{3}-\d+(x|y)?$", "minLength": 8}, "long": {"minLength": 9},
            "share": {"type": "number", "exclusiveMinimum": 0, "exclusiveMaximum": 1}, "kind": {"allOf": [{"enum": [7, 8]}]},
            "debt": {"type": ["integer", "null"], "maximum": -3, "multipleOf": 5},
            "set": {"type": "array", "items": {"type": "integer", "minimum": 5}, "minItems": 3, "uniqueItems": True}}
        schema = {**node, "$defs": {"node": {"type": "object", "properties": properties, "required": list(properties)}}}
        wanted = {"type": "json_schema", "json_schema": {"schema": schema}}
        jsonschema.validate(json.loads(*self.values(f"yield message(response_format={wanted})['content']")), schema)

    def test_mutated_requests_get_an_answer(self):
        statuses = self.values("""
            def mutated(value):
                if self.random.random() < 0.03:
                    return self.random.choice([None, 0, -1, 1e99, True, "", "#", "\\ud800", [], [[]], {}, [{}], {"$ref": "#"}])
                if isinstance(value, dict):
                    return {name: mutated(each) for name, each in value.items() if self.random.random() > 0.01}
                return list(map(mutated, value)) if isinstance(value, list) else value
            form, call = {"type": "json_schema", "schema": CITY}, {"id": "a", "call_id": "a", "name": "f", "arguments": "{}"}
            requests = {
                "chat/completions": {"tools": TOOLS, "tool_choice": TOOLS[0], "response_format": {**form, "json_schema": form},
                                     "messages": [{"role": "assistant", "tool_calls": [{"id": "a", "function": call}]},
                                                  {"role": "tool", "tool_call_id": "a", "content": [{"text": "b"}]}]},
                "responses": {"tools": [{"type": "function", "name": "f"}], "text": {"format": form},
                              "input": [user("a"), {"type": "function_call", **call}, {"type": "function_call_output", **call}]},
                "messages": {"max_tokens": 1, "system": [{"text": "a", **MARK}], "tools": [{"name": "f", "input_schema": CITY}],
                             "messages": [{"role": "assistant", "content": [{"type": "tool_use", "input": {}, **call}]},
                                          user([{"type": "tool_result", "tool_use_id": "a"}])], "tool_choice": {"type": "any"}},
                "embeddings": {"input": ["a", [1]], "dimensions": 2}}
            for at, (path, body) in enumerate(list(requests.items()) * 100):
                fields = {name: mutated(each) for name, each in {"model": "small", **body}.items()}
                response = send("/v1/" + path, stream=at % 3 == 0, **fields)
                yield response.read() and response.status
            """, gateway={"calls": {"output_tokens": 2}})
        self.assertEqual({200, 400}, set(statuses) - {404})


class Rules(ApiTest):
    def test_embeddings_on_azures_path(self):
        answer, = self.values('yield post("/openai/deployments/small/embeddings?api-version=1", model=None, input=["abcde", [7]])')
        self.assertEqual((3, [1536] * 2), (answer["usage"]["total_tokens"], [len(each["embedding"]) for each in answer["data"]]))
        self.assertAlmostEqual(1, sum(value**2 for value in answer["data"][0]["embedding"]), places=5)

    def test_limits(self):
        headers, other_headers, rate, window, other_window = self.values("""
            yield dict(send().headers)
            yield dict(send("/v1/messages", max_tokens=100).headers)
            yield from (post(max_tokens=most)["error"] for most in (7000, 7001))
            yield post("/v1/messages", max_tokens=7001)["error"]
            """, model={"context_window": 8000, "limits": {"tokens": 6000}}, provider={"limits": {"requests": 10}})
        self.assertEqual(["10", "9", "6s", "6000", "4900", "11s"], [text for name, text in headers.items() if "ratelimit" in name])
        self.assertEqual("8", other_headers["anthropic-ratelimit-requests-remaining"])
        self.assertEqual(("tokens", "rate_limit_exceeded"), (rate["type"], rate["code"]))
        self.assertIn("This model's maximum context length is 8000 tokens", window["message"])
        self.assertIn("exceed context limit: 1000 + 7001 > 8000", other_window["message"])

    def test_prefixes_end_inside_messages_or_at_markers(self):
        self.assertEqual([0, 7 * 128, 0, 0, 0, 0, 2000], self.values("""
            for question in "ab":
                yield post(messages=[user("x" * 4000 + question)])["usage"]["prompt_tokens_details"]["cached_tokens"]
            for letters in ("a", "a", "aB", "aC", "abD"):  # a capital has the marker
                parts = [{"type": "text", "text": each.lower() * 4000, **(MARK if each.isupper() else {})} for each in letters]
                yield post("/v1/messages", max_tokens=100, messages=[user(parts)])["usage"]["cache_read_input_tokens"]
            """, model={"cache": {}}))

    def test_a_request_has_at_most_four_markers(self):
        self.assertEqual([200, 400, 400, 400, 400, 200], self.values("""
            def status(marked, **fields):
                return send("/v1/messages", max_tokens=100, system=[text] * marked, **fields).status

            text = {"type": "text", "text": "a", **MARK}
            used = {"role": "assistant", "content": [{"type": "tool_use", "id": "t", "name": "f", "input": {}, **MARK}]}
            yield from (status(4), status(5))
            yield status(4, tools=[{"name": "f", "input_schema": CITY, **MARK}])
            yield status(3, messages=[user("a"), used, user([{"type": "tool_result", "tool_use_id": "t", "content": [text]}])])
            yield from (status(4, **MARK), status(3, messages=[user([text])], **MARK))
            """))

    def test_a_marker_on_a_tool_caches_up_to_that_tool(self):
        self.assertEqual([[0, 2000], [2000, 0], [2000, 4000], [0, 2000]], self.values("""
            for names in ("Abc", "Abd", "abC", "Ebc"):  # a capital has the marker
                tools = [{"name": each.lower(), "description": "x" * 8000, "input_schema": {}, **(MARK if each.isupper() else {})}
                         for each in names]
                usage = post("/v1/messages", max_tokens=100, tools=tools)["usage"]
                yield [round(usage[f"cache_{what}_input_tokens"], -3) for what in ("read", "creation")]
            """, model={"cache": {}}))

    def test_another_tool_choice_invalidates_only_the_messages_and_only_at_anthropic(self):
        self.assertEqual([0, 3000, 1000, 3000, 0, 1000], self.values("""
            system, question = ([{"type": "text", "text": "x" * length, **MARK}] for length in (4000, 8000))
            for choice in (None, {"type": "auto"}, {"type": "any"}, {"type": "any"}):
                usage = post("/v1/messages", max_tokens=100, tools=[{"name": "f", "input_schema": CITY}], tool_choice=choice,
                             system=system, messages=[user(question)])["usage"]
                yield round(usage["cache_read_input_tokens"], -3)
            for choice in ("auto", "required"):
                yield round(post(tools=TOOLS, tool_choice=choice)["usage"]["prompt_tokens_details"]["cached_tokens"], -3)
            """, model={"cache": {}}))


class StopSequences(ApiTest):
    SCRIPT = {"script": ["Action: go. Observation: invented. End"]}

    def test_the_text_and_its_bill_end_before_the_first_sequence(self):
        whole, stopped = [self.SCRIPT["script"][0], "stop", 10], ["Action: go. ", "stop", 3]
        self.assertEqual([stopped, stopped, whole, ["", "stop", 0], ["Action: ", "length", 2]], self.values("""
            for fields in ({"stop": "Observation:"}, {"stop": ["End", "Observation:"]}, {"stop": ["absent", ""]},
                           {"stop": "Action"}, {"stop": "Observation:", "max_tokens": 2}):
                completion = post(**fields)
                choice, = completion["choices"]
                yield choice["message"]["content"], choice["finish_reason"], completion["usage"]["completion_tokens"]
            """, gateway=self.SCRIPT))

    def test_anthropic_names_the_sequence_also_in_a_stream(self):
        stopped = ["Action: go. ", "stop_sequence", "Observation:"]
        self.assertEqual([stopped, ["Action: ", "max_tokens", None], stopped], self.values("""
            for most in (100, 2):
                reply = post("/v1/messages", max_tokens=most, stop_sequences=["Observation:"])
                yield reply["content"][0]["text"], reply["stop_reason"], reply["stop_sequence"]
            stream = events("/v1/messages", max_tokens=100, stop_sequences=["Observation:"])
            *pieces, end = [each["delta"] for _, each in stream if "delta" in each]
            yield "".join(each["text"] for each in pieces), end["stop_reason"], end["stop_sequence"]
            """, gateway=self.SCRIPT))

    def test_a_recorded_text_ends_too_and_its_whole_bill_is_noted(self):
        self.write("replies.jsonl", json.dumps({"key": "plan", "text": "1. read 2. write", "input_tokens": 70, "output_tokens": 9}))
        self.assertEqual(["1. read "], self.values('yield message(messages=[user("plan")], stop="2.")["content"]',
                                                   gateway={}, provider={"replies": "replies.jsonl"}))
        self.assertIn("bills a recorded reply in full", (self.folder / "run/verdict.json").read_text())

    def test_sequences_that_a_service_refuses(self):
        self.assertEqual([200] + [400] * 6, self.values("""
            yield from (send(stop=each).status for each in (list("abcd"), list("abcde"), [1], 1))
            yield from (send("/v1/messages", max_tokens=100, stop_sequences=each).status for each in ("a", [" "]))
            yield send("/v1/responses", input="a", stop=["a"]).status
            """))


if __name__ == "__main__":
    unittest.main()
