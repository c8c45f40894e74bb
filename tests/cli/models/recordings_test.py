"""Recordings of model calls: tables, LLMPerf's responses and OpenTelemetry's spans. Every file is generated here."""

import datetime
import gzip
import json
import unittest

from support import OK, USAGE, CliTest

MS = 1_000_000
EPOCH_NS = 1_700_000_000 * 10**9
# The time to the first token and the duration in ms, and the input, cached and output tokens.
CALLS = [(250, 1250, 800, 0, 50), (400, 2000, 1200, 800, 80), (100, 700, 300, 0, 30)]
EXPECTED = {(duration * MS, tokens, cached, output) for _, duration, tokens, cached, output in CALLS}
TABLE = "first_token (ms),duration (ms),input_tokens,cached_tokens,output_tokens\n" + "".join(
    ",".join(map(str, call)) + "\n" for call in CALLS)


def scenario(model, client=None, workload=None, **provider):
    return json.dumps({
        "seed": 1, "platform": {"star": {"hosts": 2, "latency": "1ms"}}, "stop_at": "1h",
        "agents": [{"group": "provider", "count": 1, "stack": ["model_provider"],
                    "model_provider": {"models": [{"name": "m", **model}], **provider}},
                   {"group": "user", "count": 1, "stack": ["model_client"], "model_client": client or {},
                    "workload": workload or {"requests": 40, "every": "10s"}}]})


def llmperf(call, **changes):
    first, duration, tokens, _, output = call
    return {"error_code": None, "error_msg": "", "inter_token_latency_s": duration / 1000 / output, "ttft_s": first / 1000,
            "end_to_end_latency_s": duration / 1000, "request_output_throughput_token_per_s": output / duration * 1000,
            "number_total_tokens": tokens + output, "number_output_tokens": output, "number_input_tokens": tokens, **changes}


def attributes(call, model="small", old=False):
    first, _, tokens, cached, output = call
    if old:
        return {"gen_ai.system": "openai", "gen_ai.request.model": model, "gen_ai.usage.prompt_tokens": tokens,
                "gen_ai.usage.completion_tokens": output, "gen_ai.usage.cache_read_input_tokens": cached}
    return {"gen_ai.operation.name": "chat", "gen_ai.request.model": model, "gen_ai.response.model": model + "-2025",
            "gen_ai.usage.input_tokens": tokens, "gen_ai.usage.output_tokens": output,
            "gen_ai.usage.cache_read.input_tokens": cached, "gen_ai.response.time_to_first_chunk": first / 1000,
            "gen_ai.response.finish_reasons": ["stop"]}


def otlp_value(value):
    if isinstance(value, list):
        return {"arrayValue": {"values": [otlp_value(each) for each in value]}}
    if isinstance(value, int):
        return {"intValue": str(value)}
    return {"doubleValue" if isinstance(value, float) else "stringValue": value}


def otlp_span(number, duration_ms, values, **more):
    start = EPOCH_NS + number * 10**9
    return {"traceId": "ab" * 16, "spanId": f"{number + 1:016x}", "name": "span", "kind": 3, "startTimeUnixNano": str(start),
            "endTimeUnixNano": str(start + duration_ms * MS), "status": {},
            "attributes": [{"key": key, "value": otlp_value(value)} for key, value in values.items()], **more}


def otlp(spans, **layout):
    return json.dumps({"resourceSpans": [{"resource": {"attributes": []}, "scopeSpans": [{"scope": {}, "spans": spans}]}]},
                      **layout) + "\n"


def console_span(number, duration_ms, values, status="UNSET"):
    start = datetime.datetime(2025, 3, 4, 23, 59, 58) + datetime.timedelta(seconds=number)
    times = [time.strftime("%Y-%m-%dT%H:%M:%S.%fZ") for time in (start, start + datetime.timedelta(milliseconds=duration_ms))]
    return json.dumps({"name": "chat", "context": {"trace_id": "0x" + "ab" * 16, "span_id": f"0x{number + 1:016x}"},
                       "kind": "SpanKind.CLIENT", "parent_id": None, "start_time": times[0], "end_time": times[1],
                       "status": {"status_code": status}, "attributes": values, "events": [], "links": []}, indent=4) + "\n"


def jaeger_span(number, duration_ms, values, parent=None):
    return {"traceID": "ab" * 16, "spanID": f"{number + 1:016x}", "operationName": "chat",
            "references": [] if parent is None else [{"refType": "CHILD_OF", "spanID": f"{parent + 1:016x}"}],
            "startTime": EPOCH_NS // 1000 + number * 10**6, "duration": duration_ms * 1000,
            "tags": [{"key": key, "value": value} for key, value in values.items()]}


def jaeger(spans):
    return json.dumps({"data": [{"traceID": "ab" * 16, "spans": spans, "processes": {}}], "total": 0, "errors": None})


def openinference(call):
    _, _, tokens, cached, output = call
    return {"openinference.span.kind": "LLM", "llm.model_name": "small", "llm.token_count.prompt": tokens,
            "llm.token_count.completion": output, "llm.token_count.prompt_details.cache_read": cached}


def observation(number, call, **changes):
    first, duration, tokens, cached, output = call
    start = datetime.datetime(2025, 3, 4) + datetime.timedelta(seconds=number)
    times = [(start + datetime.timedelta(milliseconds=each)).isoformat(timespec="milliseconds") + "Z"
             for each in (0, first, duration)]
    return {"id": f"o{number}", "traceId": "t", "type": "GENERATION", "parentObservationId": None, "model": "small",
            **dict(zip(("startTime", "completionStartTime", "endTime"), times)), "level": "DEFAULT", "latency": 1,
            "usageDetails": {"input": tokens - cached, "input_cached_tokens": cached, "output": output - 10,
                             "output_reasoning_tokens": 10, "total": tokens + output}, **changes}


def langfuse(observations):
    return json.dumps({"trace": {"id": "t", "latency": 9, "observations": observations}, "observations": observations})


def call_spans(make, **options):
    return [make(number, call[1], attributes(call, **options)) for number, call in enumerate(CALLS)]


class RecordingTest(CliTest):
    def simulate(self, text):
        self.write("s.yaml", text)
        self.result = self.run_json("s.yaml", "--out", "run")
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        self.events = [line for line in lines if line["event"] == "emitted"]
        return self.result["outcome"]["models"]

    def emitted(self, kind):
        return [(line["t"], line["record"]) for line in self.events if line["record"]["name"] == kind]

    def served(self, content, client=None, **options):
        """The duration and the tokens of each call."""
        self.write("calls", content)
        self.simulate(scenario({"recording": {"file": "calls", **options}}, client))
        admitted = {record["id"]["number"]: time for time, record in self.emitted("call_admitted")}
        return {(time - admitted[record["id"]["number"]], *(record["tokens"][key] for key in ("input", "cached", "output")))
                for time, record in self.emitted("call_closed")}

    def assert_noted(self, text):
        self.assertIn(text, "\n".join(self.result["notes"]))

    def rejection(self, content, text=None, **options):
        self.write("calls", content)
        self.write("s.yaml", text or scenario({"recording": {"file": "calls", **options}}))
        return self.expect(USAGE, self.conclave("validate", "s.yaml")).stderr


class Formats(RecordingTest):
    def test_all_forms_of_the_same_calls_give_the_same_run(self):
        rows = [dict(zip(("ttftMs", "latencyMs"), call), usage={
            "prompt_tokens": call[2], "completion_tokens": call[4], "prompt_tokens_details": {"cached_tokens": call[3]}})
            for call in CALLS]
        forms = {
            "table": TABLE,
            "gzip": gzip.compress(TABLE.encode()),
            "spreadsheet": "\ufeffCalls of March;;;;\r\n\r\nTTFT;Latency;Prompt Tokens;Cached Tokens;Completion Tokens\r\n"
                           "s;s;;;\r\n0,25;1,25;800;;50\r\n0,4;2;1.200;800;80\r\n0,1;0,7;300;0;30\r\n",
            "start and end": "start_time,end_time,ttft,tokens_in,cached_tokens,tokens_out\n" + "".join(
                f"2025-03-04 10:00:00,2025-03-04 10:00:{duration / 1000:06.3f},{first}ms,{tokens},{cached},{output}.0\n"
                for first, duration, tokens, cached, output in CALLS),
            "JSON lines": "".join(json.dumps(row) + "\n" for row in rows),
            "JSON from Markdown": "```json\n// calls\n" + json.dumps(rows, indent=1) + "\n```\n",
            "OTLP": otlp(call_spans(otlp_span), indent=2),
            "OTLP lines": "".join(otlp([span]) for span in call_spans(otlp_span)),
            "console": "".join(call_spans(console_span)),
            "Jaeger": jaeger(call_spans(jaeger_span)),
            "Langfuse": langfuse([observation(number, call) for number, call in enumerate(CALLS)]),
            "table without the cache": "ttft_ms,latency_ms,input_tokens,cache_read_input_tokens,output_tokens\n" + "".join(
                f"{first},{duration},{tokens - cached},{cached},{output}\n" for first, duration, tokens, cached, output in CALLS),
            "input without the cache": "".join(json.dumps({"ttft_ms": first, "latency_ms": duration, "usage": {
                "input_tokens": tokens - cached, "cache_read_input_tokens": cached, "cache_creation_input_tokens": 0,
                "output_tokens": output}}) + "\n" for first, duration, tokens, cached, output in CALLS),
        }
        fingerprints = set()
        for name, content in forms.items():
            with self.subTest(name):
                self.assertEqual(EXPECTED, self.served(content))
                self.assertEqual([], self.result["notes"] + self.result["warnings"])
                fingerprints.add(self.result["fingerprint"])
        self.assertEqual(1, len(fingerprints))

    def test_tokens_that_are_written_to_the_cache_are_input(self):
        usage = {"input_tokens": 10, "cache_read_input_tokens": 5000, "cache_creation_input_tokens": 20, "output_tokens": 50}
        self.assertEqual({(500 * MS, 5030, 5000, 50)}, self.served(json.dumps({"latency_ms": 500, "usage": usage})))
        self.assert_noted("20 tokens of `usage.cache_creation_input_tokens` count as plain input tokens")
        self.assertIn("line 1, column 78: found `many`",
                      self.rejection(json.dumps({"latency_ms": 500, "usage": {**usage, "cache_read_input_tokens": "many"}})))

    def test_columns_and_their_unit_can_be_named(self):
        table = "A,B,C,latency\n" + "".join(f"{duration},{tokens},{output},-7\n" for _, duration, tokens, _, output in CALLS)
        served = self.served(table, time_unit="1ms", columns={"duration": "A", "input_tokens": "B", "output_tokens": "C"})
        self.assertEqual({(duration, tokens, 0, output) for duration, tokens, _, output in EXPECTED}, served)
        self.assert_noted("calls: columns with values are not read: `latency`")
        self.assert_noted("3 of 3 calls lack the time to the first token")

    def test_only_the_time_after_the_first_token_grows_with_the_output(self):
        client = {"calls": {"input_tokens": 10, "output_tokens": 100}}
        responses = json.dumps([llmperf(CALLS[0])], indent=4)
        self.assertEqual({(2250 * MS, 10, 0, 100)}, self.served(responses, client))
        self.assertEqual([], self.result["notes"])
        self.assertEqual({(1250 * MS, 10, 0, 100)}, self.served(responses, client, scale=False))
        table = "duration_s,output_tokens\n1.25,50\n"
        self.assertEqual({(2500 * MS, 10, 0, 100)}, self.served(table, client))
        self.assertEqual({(2000 * MS, 10, 0, 100)}, self.served(table, client, first_token="500ms"))
        self.assertEqual({(1250 * MS, 10, 0, 100)}, self.served("duration_s\n1.25\n", client))
        self.assert_noted("1 of 1 call lacks output tokens")

    def test_the_noise_of_a_short_reply_does_not_grow_with_the_output(self):
        rows = [(start + 20 * tokens, tokens) for start in (300, 400, 600, 1100) for tokens in (6, 8, 40, 300)]
        table = "duration_ms,output_tokens\n" + "".join(f"{duration},{tokens}\n" for duration, tokens in rows)
        for options in ({}, {"first_token": "600ms"}):
            served = self.served(table, {"calls": {"input_tokens": 10, "output_tokens": 500}}, **options)
            self.assertEqual({10_300, 10_400, 10_600, 11_100}, {round(call[0] / MS) for call in served})
            self.assert_noted("fitted as 0.600 s + 20.00 ms per output token")

    def test_refusals_and_errors_are_counted_or_replayed(self):
        nothing = {"ttft_s": 0, "end_to_end_latency_s": 0, "number_output_tokens": 1}
        responses = json.dumps([llmperf(CALLS[0]), *[llmperf(CALLS[0], error_code=code, **nothing) for code in (429, 429, -1)]])
        self.assertEqual({(1250 * MS, 800, 0, 50)}, self.served(responses))
        self.assert_noted("2 refused and 1 failed of 4 calls are left out (the file's first error is `429`)")
        outcome = self.simulate(scenario({"recording": {"file": "calls", "failures": "replay"}}, {"caller": {"retries": 0}},
                                         {"requests": 1000, "every": "1s"}))
        for count, share in ((outcome["refusals"]["requests"], 0.5), (outcome["refusals"]["error"], 0.25)):
            self.assertAlmostEqual(1000 * share, count, delta=4 * (1000 * share * (1 - share))**0.5)

    def test_a_caller_samples_token_counts_from_its_own_recording(self):
        self.write("tokens.csv", "TIMESTAMP,ContextTokens,GeneratedTokens\n5,900,12\n6,40,7\n")
        self.simulate(scenario({"first_token": "1s", "per_token": "1ms"}, {"calls": {"recording": "tokens.csv"}}))
        self.assertEqual({(900, 12), (40, 7)},
                         {(record["tokens"]["input"], record["tokens"]["output"]) for _, record in self.emitted("call_admitted")})


class Spans(RecordingTest):
    def test_old_attribute_names(self):
        for content in (otlp(call_spans(otlp_span, old=True)), "".join(call_spans(console_span, old=True))):
            self.assertEqual(EXPECTED, self.served(content))
            self.assert_noted("3 of 3 calls lack the time to the first token")

    def test_openinference_in_otlp_and_as_phoenix_exports_it(self):
        chain = otlp_span(3, 9000, {**openinference(CALLS[0]), "openinference.span.kind": "CHAIN"})
        spans = [otlp_span(number, call[1], openinference(call)) for number, call in enumerate(CALLS)]
        self.assertEqual(EXPECTED, self.served(otlp([*spans, chain])))
        self.assert_noted("skipped: 1 (among them 1 `CHAIN`)")
        frame = [{"span_kind": "LLM", "start_time": EPOCH_NS // MS, "end_time": EPOCH_NS // MS + call[1],
                  **{f"attributes.{key}": value for key, value in openinference(call).items()}} for call in CALLS]
        self.assertEqual(EXPECTED, self.served(json.dumps(frame)))
        rows = [frame[0].keys(), *(row.values() for row in [*frame, {**frame[0], "span_kind": "CHAIN", "end_time": ""}])]
        self.assertEqual(EXPECTED, self.served("".join(",".join(map(str, row)) + "\n" for row in rows)))

    def test_langfuse_has_other_observations_errors_and_parts_of_the_usage(self):
        usage = {"input": 1200, "input_cache_read": 800, "output": 80, "total": 1280}
        content = langfuse([observation(0, CALLS[1], usageDetails=usage), observation(1, CALLS[0], type="SPAN"),
                            observation(2, CALLS[0], level="ERROR", statusMessage="Rate limit reached"),
                            observation(3, CALLS[0], endTime=None)])
        self.assertEqual({(2000 * MS, 1200, 800, 80)}, self.served(content))
        for note in ("skipped: 1 (among them 1 `SPAN`)", "1 refused and 0 failed of 2 calls", "have not ended are skipped: 1"):
            self.assert_noted(note)

    def test_the_cache_under_its_common_names(self):
        def tokens(*usages):
            spans = [otlp_span(number, 500, {"gen_ai.request.model": "m", "gen_ai.usage.output_tokens": 5, **usage})
                     for number, usage in enumerate(usages)]
            return {call[1:3] for call in self.served(otlp(spans))}
        for name in ("gen_ai.usage.details.cache_read_tokens", "gen_ai.usage.input_tokens.cached", "ai.usage.cachedInputTokens"):
            self.assertEqual({(900, 800)}, tokens({"gen_ai.usage.input_tokens": 900, name: 800}))
        self.assertEqual({(4012, 0), (1700, 800)},
                         tokens({"gen_ai.usage.input_tokens": 12, "gen_ai.usage.cache_creation.input_tokens": 4000},
                                {"gen_ai.usage.input_tokens": 900, "gen_ai.usage.cache_read.input_tokens": 800}))
        self.assert_noted("the cache's 4000 tokens exceed the input")
        tokens({"gen_ai.usage.input_tokens": 900, "vendor.reused_tokens": 800})
        self.assert_noted("attributes with values are not read: `vendor.reused_tokens`")

    def test_other_spans_and_other_models_are_counted(self):
        other = (1, 9000, 9, 0, 9)
        spans = [*call_spans(otlp_span), otlp_span(3, 9000, attributes(other, model="large")),
                 otlp_span(4, 9000, {**attributes(other), "gen_ai.operation.name": "invoke_agent"}),
                 otlp_span(5, 5, {"http.request.method": "GET"}), otlp_span(6, 9000, attributes(other)),
                 otlp_span(7, 5, {"gen_ai.request.model": "small", "error.type": "RateLimitError"}, status={"code": 2}),
                 otlp_span(8, 5, {"gen_ai.request.model": "small"}, status={"code": 2, "message": "connection reset"})]
        spans[0]["parentSpanId"] = spans[6]["spanId"]
        self.assertEqual(EXPECTED, self.served(otlp(spans), model="small"))
        for note in ("not model calls are skipped: 2 (among them 1 `invoke_agent`)", "wrap another model call are skipped: 1",
                     "calls of `small`: 5 of 6", "1 refused and 1 failed of 5 calls"):
            self.assert_noted(note)
        self.assertIn("choose one with `model`: `small`, `large`", self.rejection(otlp(spans)))
        self.assertIn("did you mean `large`?", self.rejection(otlp(spans), model="lage"))

    def test_jaeger_has_wrappers_and_errors_too(self):
        model = {"gen_ai.request.model": "small"}
        spans = [jaeger_span(0, 1250, attributes(CALLS[0]), parent=1), jaeger_span(1, 9000, attributes(CALLS[0])),
                 jaeger_span(2, 5, {**model, "error": True}),
                 jaeger_span(3, 5, {**model, "otel.status_code": "ERROR", "otel.status_description": "Rate limit reached"})]
        self.assertEqual({(1250 * MS, 800, 0, 50)}, self.served(jaeger(spans)))
        self.assert_noted("1 refused and 1 failed of 3 calls")

    def test_calls_without_their_usage_are_counted(self):
        streamed = otlp([otlp_span(3, 9000, {"gen_ai.request.model": "small"})])
        self.assertEqual(EXPECTED, self.served(otlp(call_spans(otlp_span)) + streamed))
        column = streamed.index('{"traceId"') + 1
        self.assert_noted(f"1 of 4 calls lack token counts and are left out, the first in line 2, column {column}")

    def test_a_console_has_the_output_of_its_program_too(self):
        spans = call_spans(console_span)
        failed = console_span(3, 5, {"gen_ai.request.model": "small"}, status="ERROR")
        console = "starting\n" + spans[0] + '{"answer": 42}\n[INFO] done\n' + "".join(spans[1:]) + failed
        self.assertEqual(EXPECTED, self.served(console))
        self.assert_noted("not spans are skipped: 3, the first in line 1")
        self.assert_noted("0 refused and 1 failed of 4 calls")


class Mistakes(RecordingTest):
    def test_each_has_its_position(self):
        misspelt = llmperf(CALLS[1])
        misspelt["end_to_end_latncy_s"] = misspelt.pop("end_to_end_latency_s")
        bad_count = console_span(0, 5, {"gen_ai.request.model": "m", "gen_ai.usage.input_tokens": "many"})
        for content, *messages in [
            ("model,durtion (s)\nm,1\n", "line 1, column 2: found the column `durtion (s)`, expected `duration`"),
            ("a,b\n1,2\n", "line 1, column 1: there is no column `duration`", "the file also has `a`, `b`"),
            ("duration\n1.5\n", "line 2, column 1: `1.5` lacks its unit"),
            ("model,duration_s\nm,1\nm,\n", "line 3, column 2: the call has no `duration`"),
            ("model,duration_s\nm,fast\n", "line 2, column 2: found `fast`, expected a duration"),
            ("model,duration_s\nm,-1\n", "line 2, column 2: `-1` is negative"),
            ("model,duration_s\nm,1,5\n", "line 2, column 3: the row has 3 cells"),
            ("duration_s,latency_ms\n1,1\n", "line 1, column 2: both `duration_s` and `latency_ms`"),
            ("duration_s,output_tokens\n1,2.5\n", "line 2, column 2: found `2.5`, expected a whole number"),
            ("duration_s,ttft_s\n1,2\n", "line 2, column 2: the first token comes after 2s"),
            ("duration_s,input_tokens,cached_tokens,output_tokens\n1,5,6,1\n", "line 2, column 3: the call has 6 cached tokens"),
            ("duration_s,input_tokens,output_tokens\n1,5,1\n1,,1\n", "line 3, column 2: the call has no `input_tokens`"),
            ("duration_s,status\n1,done\n", "line 2, column 1: all 1 calls were refused or have failed, one with `done`"),
            (json.dumps([llmperf(CALLS[0]), misspelt], indent=4), "line 13, column 5: the call has no `duration`",
             "found `end_to_end_latncy_s` in line 22; did you mean `end_to_end_latency`?"),
            ('{"latency_s": 1}\n{"\u00e4": 1, "latency_s": [1]}\n', "line 2, column 23: found a list"),
            ('{"latency_s": 1}\n{"latency_s": 1,, }\n', "line 2, column 17: this is not valid JSON"),
            ('{"latency_s": 1}\n{"latency_s": ', "line 2, column 14: this is not valid JSON", "may be cut off"),
            ('{"a": ' * 200, "nested more than 100 deep"),
            ('{"mean_input_tokens": 5, "num_concurrent_requests": 1}', "this is a summary of LLMPerf"),
            (bad_count, "line 16, column 38: found `many`, expected a whole number"),
            (console_span(0, -5, attributes(CALLS[0])), "line 10, column 17: the call ends at"),
            (otlp([otlp_span(0, 5, {"http.request.method": "GET"})]), "none of the 1 spans is a model call"),
            ("", "the file is empty"),
        ]:
            with self.subTest(messages[0]):
                stderr = self.rejection(content)
                for message in messages:
                    self.assertIn(message, stderr)

    def test_a_misspelt_optional_column_is_reported(self):
        self.served(TABLE.replace("cached_tokens", "cahced_tokens"))
        self.assert_noted("line 1, column 4: the unknown column `cahced_tokens` is ignored; did you mean `cached_tokens`?")

    def test_replies_need_distinct_keys(self):
        text = scenario({"first_token": "1s", "per_token": "1ms"}, {"calls": {"input_tokens": 1, "output_tokens": 1}},
                        replies="calls")
        self.assertIn("line 4, column 1: the key `a` is also that of the reply in line 2",
                      self.rejection("key,text\na,x\nb,y\na,z\n", text))
        self.assertIn("line 2, column 3: the reply has no `duration`, but others have",
                      self.rejection("key,text,duration\na,x,\nb,y,1s\n", text))


class Workloads(RecordingTest):
    MODEL = {"first_token": "1ms", "per_token": "0ms"}

    def admitted(self, content, **replay):
        self.write("arrivals", content)
        self.simulate(scenario(self.MODEL, workload={"replay": {"file": "arrivals", **replay}}))
        found = self.emitted("call_admitted")
        return [(round((time - found[0][0]) / MS), record["tokens"]["input"], record["tokens"]["output"]) for time, record in found]

    def test_each_arrival_keeps_its_token_counts(self):
        expected = [(0, 800, 50), (1000, 1200, 80), (2000, 300, 30)]
        rows = [f"2023-11-16 18:17:0{time // 1000}.9799600,{tokens},{output}\r\n" for time, tokens, output in expected]
        self.assertEqual(expected, self.admitted("TIMESTAMP,ContextTokens,GeneratedTokens\r\n" + "".join(reversed(rows))))
        self.assertEqual(expected, self.admitted("time,A,B\n,tokens,tokens\n" + "".join(rows), input_tokens="A", output_tokens="B"))
        self.assertEqual(expected, self.admitted(otlp(call_spans(otlp_span)[::-1])))
        lines = [json.dumps({"timestamp": time, "input_length": tokens, "output_length": output})
                 for time, tokens, output in expected]
        self.assertEqual(expected, self.admitted("\n".join(lines), time_unit="1ms"))

    def test_each_row_keeps_its_model_its_status_and_its_cache(self):
        titles = "time_s", "model", "status", "input_tokens", "cache_read_input_tokens", "output_tokens"
        rows = [(0, "small", 200, 10, 990, 1), (1, "small", 429, 5, 0, 0), (2, "m", 200, 20, 0, 2), (3, "gone", 200, 30, 0, 3)]
        spans = [otlp_span(time, 5, {"gen_ai.request.model": model, "http.response.status_code": status,
                                     **attributes((0, 0, tokens + cached, cached, output), model)})
                 for time, model, status, tokens, cached, output in rows]
        fingerprints = set()

        def calls(client=None, **replay):
            text = json.loads(scenario(self.MODEL, client, {"replay": {"file": "calls", **replay}}))
            text["agents"][0]["model_provider"]["models"].append({"name": "small", **self.MODEL})
            self.simulate(json.dumps(text))
            return [(call["model"], call["tokens"]["input"], call["tokens"]["cached"]) for _, call in self.emitted("call_admitted")]
        for content in ("".join(",".join(map(str, row)) + "\n" for row in [titles, *rows]),
                        json.dumps([dict(zip(titles, row)) for row in rows]), otlp(spans)):
            with self.subTest(content):
                self.write("calls", content)
                self.assertEqual([("small", 1000, 990), ("m", 20, 0), ("m", 30, 0)], calls())
                self.assert_noted("calls `m` for 1 replayed rows that name `gone`, because the provider has no such model")
                fingerprints.add(self.result["fingerprint"])
        self.assertEqual(1, len(fingerprints))
        self.assertEqual([("small", 1000, 990)], calls(model="small"))
        self.assertEqual(["m"] * 3, [call[0] for call in calls({"caller": {"model": "m"}})])
        self.assert_noted("for 2 replayed rows that name `gone`, `small`, because it has a `model`")

    def test_a_status_that_is_never_a_success_is_something_else(self):
        self.assertEqual([(0, 5, 1)], self.admitted("time_s,status,input_tokens,output_tokens\n0,archived,5,1\n"))
        self.assert_noted("so all count as answered")

    def test_numbers_whose_digits_could_form_a_date_are_numbers(self):
        for title, times, expected in (("time_ms", (0, 102000, 111224), [0, 102000, 111224]),
                                       ("time_s", (0.5, 1.2341, 1234.101), [0, 734, 1233601])):
            rows = [{title: time, "input_tokens": 1, "output_tokens": 1} for time in times]
            table = f"{title},input_tokens,output_tokens\n" + "".join(f"{time},1,1\n" for time in times)
            for content in (table, json.dumps(rows)):
                with self.subTest(content):
                    self.assertEqual(expected, [time for time, _, _ in self.admitted(content)])

    def test_agents_take_the_rows_in_turn(self):
        self.write("arrivals", "time_s,input_tokens,output_tokens\n" + "".join(f"{row},{100 + row},1\n" for row in range(7)))
        text = json.loads(scenario(self.MODEL, workload={"replay": "arrivals"}))
        text["agents"][1]["count"] = 3
        self.simulate(json.dumps(text))
        self.assertEqual([(row, 100 + row) for row in range(7)],
                         [(time // 10**9, record["tokens"]["input"]) for time, record in self.emitted("call_admitted")])

    def test_mistakes(self):
        text = scenario(self.MODEL, workload={"replay": "calls"})
        self.assertIn("line 3, column 3: the call has no `output_tokens`",
                      self.rejection("time_s,input_tokens,output_tokens\n0,1,1\n1,1,\n", text))
        self.assertIn("line 1, column 3: found the column `ouput_tokens`, expected `output_tokens`",
                      self.rejection("time_s,input_tokens,ouput_tokens\n0,1,1\n", text))


class InputFiles(RecordingTest):
    def test_the_resolved_scenario_reproduces_the_run(self):
        self.served(TABLE)
        self.assertEqual(self.result["fingerprint"],
                         self.run_json("run/scenario.yaml", "--no-trace", "--out", "again")["fingerprint"])

    def test_a_sweep_notices_a_changed_recording(self):
        self.served(TABLE)
        self.write("sweep.yaml", json.dumps({"scenario": "s.yaml", "repetitions": 2,
                                             "metrics": {"latency": "outcome.models.latency_ns.mean"}}))
        arguments = "sweep", "run", "sweep.yaml", "--db", "runs.db", "--jobs", "1"
        self.expect(OK, self.conclave(*arguments))
        self.assertIn("2 reused", self.expect(OK, self.conclave(*arguments)).stdout)
        self.write("calls", TABLE.replace("1250", "1251"))
        self.assertNotIn("reused", self.expect(OK, self.conclave(*arguments)).stdout)

    def test_a_recording_is_not_overwritten(self):
        self.served(TABLE)
        self.write("sweep.yaml", json.dumps({"scenario": "s.yaml", "metrics": {"latency": "outcome.models.latency_ns.mean"}}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", "1"))
        self.assertIn("input", self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml", "-o", "calls")).stderr)
        self.assertEqual(TABLE, (self.folder / "calls").read_text())


if __name__ == "__main__":
    unittest.main()
