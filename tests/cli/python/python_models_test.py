"""Agents in Python that call model providers."""

import json
import textwrap
import unittest

from python_support import PythonTest
from support import CHECK_FAILED

MODEL = {"name": "small", "first_token": "1s", "per_token": "10ms", "prices": {"input": 1, "cached_input": 0.1, "output": 10}}
CALLS = {"input_tokens": 1000, "output_tokens": 100}  # 2 s, at a cost of 0.002
IMPORTS = "from conclave.models import *\n\n"


def scenario(options=None, protocol="mine", count=1, workload=None, model=None, more_models=(), faults=(),
             checks=("model_accounting",), providers=1, **provider):
    return json.dumps({
        "seed": 1, "python": ["mine.py"], "platform": {"star": {"hosts": 4, "latency": "1ms"}}, "stop_at": "1h",
        "agents": [{"group": "provider", "count": providers, "stack": ["model_provider"],
                    "model_provider": {"models": [{**MODEL, **(model or {})}, *more_models], **provider}},
                   {"group": "user", "count": count, "stack": [protocol], protocol: {"calls": CALLS, **(options or {})},
                    **({"workload": workload} if workload else {})}],
        "faults": list(faults), "checks": list(checks)})


class ModelsTest(PythonTest):
    def agent(self, methods, options=None, **settings):
        code = '@conclave.protocol("mine")\nclass Mine(Base, ModelAgent):\n' + textwrap.indent(textwrap.dedent(methods), "    ")
        self.define(IMPORTS + code, scenario=scenario(options, **settings))

    def main(self, body, options=None, **settings):
        self.agent("async def main(self):\n" + textwrap.indent(textwrap.dedent(body), "    "), options, **settings)


class Calls(ModelsTest):
    def test_a_python_client_has_the_events_of_the_compiled_one(self):
        options = {"caller": {"fallbacks": [{"model": "large"}], "timeout": "3s", "budget": 0.15},
                   "calls": {"turns": 2, "input_tokens": {"mean": 900}, "output_tokens": {"mean": 80}}}
        settings = {"count": 2, "workload": {"requests": 40, "every": "2s", "arrivals": "poisson"},
                    "model": {"accuracy": "60%", "errors": "10%", "limits": {"requests": 20}},
                    "more_models": [{**MODEL, "name": "large"}],
                    "faults": [{"behaviour": "crash", "agents": "user[0]", "at": "11s", "until": "14s"}]}
        results = []
        for protocol in ("mine", "model_client"):
            self.agent("""
                async def on_request(self, number, payload_bytes):
                    task = self.begin_task(number)
                    try:
                        self.accept(await self.call(request=number))
                    except ModelError as error:
                        self.abandon(task, error.reason)
                """, options, protocol=protocol, **settings)
            results.append(self.simulate())
        outcome = results[0]["outcome"]["models"]
        self.assertEqual(results[1]["outcome"]["models"], outcome)
        self.assertEqual(results[1]["fingerprint"], results[0]["fingerprint"])
        for count in (outcome["calls"]["retries"], outcome["calls"]["fallbacks"], outcome["calls"]["timed_out"],
                      outcome["failures"]["budget"], outcome["answers"]["accepted_wrong"]):
            self.assertGreater(count, 0)

    def test_calls_run_concurrently(self):
        self.main("""
            replies = await asyncio.gather(*(self.call(output_tokens=100 * n) for n in (3, 1, 2)))
            self.note(round(self.now), [reply.tokens.output for reply in replies], len({reply.task for reply in replies}))
            self.note(replies[1].cost, replies[1].model, replies[1].calls, self.spent)
            self.note((await self.call(turns=20, input_tokens=2000, growth=500)).tokens.input)
            """)
        self.assertEqual(["4 [300, 100, 200] 3", "0.002 small 1 0.009", "135000"], self.notes())

    def test_cancelling_abandons_the_call(self):
        self.main("""
            try:
                await asyncio.wait_for(self.call(), 0.5)
            except asyncio.TimeoutError:
                self.note(self.now, self.spent)
            await self.call()  # needs the provider's only place
            task = asyncio.ensure_future(self.call())
            await asyncio.sleep(1)
            task.cancel()
            """, {"caller": {"retries": 0}}, limits={"concurrency": 1}, abandoned="free")
        self.assertEqual(["0.5 0.002"], self.notes())
        self.assertEqual(["cancelled", "replied", "cancelled"], [line["record"]["result"] for line in self.emitted("call_closed")])

    def test_each_failure_has_its_exception(self):
        for arguments, options, settings, expected in [
            ("", {"caller": {"retries": 1}}, {"model": {"errors": "100%"}}, "ProviderError error 2"),
            ("", {"caller": {"retries": 0, "timeout": "1s"}}, {}, "CallTimeout timeout 1"),
            ("", {}, {"limits": {"requests": 1}}, "RateLimited requests 3"),
            ("", {}, {"limits": {"input_tokens": 999}}, "CallTooLarge too_large 1"),
            ("", {"caller": {"budget": 0.003}}, {}, "BudgetExceeded budget 0"),
            ("", {}, {"spending_limit": 0.003}, "BudgetExceeded spending_limit 1"),
            ("budget=0.0019", {}, {"checks": []}, "BudgetExceeded budget 0"),
            ("account=Account(7, 0.003)", {}, {}, "BudgetExceeded budget 1"),
        ]:
            with self.subTest(expected):
                self.main(f"""
                    try:
                        await self.call({arguments})
                        await self.call({arguments})
                    except ModelError as error:
                        self.note(type(error).__name__, error.reason, error.calls)
                    """, options, **settings)
                self.assertEqual([expected], self.notes())

    def test_an_account_is_one_budget_for_all_providers(self):
        crash = [{"behaviour": "crash", "agents": "user[0]", "at": "0s"}]
        for keeper, faults in (("None", []), ("self.peers[1]", crash)):
            with self.subTest(keeper):
                self.main(f"""
                    account = Account(7, 0.021, {keeper})
                    await asyncio.gather(*(self.call(account=account) for _ in range(20)), return_exceptions=True)
                    """, count=2, providers=3, faults=faults, checks=["model_accounting", "model_budgets"])
                self.assertEqual(0.02, self.simulate()["outcome"]["models"]["cost"])

    def test_the_keeper_of_an_account_is_a_model_agent(self):
        self.main("""
            try:
                await self.call(account=Account(7, 1, self.group("provider")[0]))
            except ValueError as error:
                self.note(error)
            await self.call()
            """)
        self.assertEqual(["account.keeper: expected an agent that is a ModelAgent, found provider[0]"], self.notes())

    def test_a_conversation_grows_and_keeps_its_budget(self):
        self.main("""
            chat = self.conversation(budget=0.0045)
            self.note(*(await chat.call()).tokens)
            self.note(*(await chat.call(input_tokens=50)).tokens)
            try:
                await chat.call(input_tokens=1000)
            except BudgetExceeded:
                self.note(chat.cost, chat.context_tokens)
            """, {"calls": {**CALLS, "cache_context": True}})
        self.assertEqual(["1000 0 100", "1150 1000 100", "0.00325 1250"], self.notes())

    def test_a_perfect_reviewer_lets_no_wrong_answer_pass(self):
        self.agent("""
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                for _ in range(2):
                    reply = await self.call(task)
                    if await self.review(reply):
                        return self.accept(reply, reviewed=True)
                self.abandon(task, "rejected")
            """, model={"accuracy": "50%", "correlation": 0}, workload={"requests": 400, "every": "1s"})
        answers = self.simulate()["outcome"]["models"]["answers"]
        self.assertEqual(0, answers["accepted_wrong"])
        self.assertAlmostEqual(300, answers["correct"], delta=4 * (400 * 0.75 * 0.25)**0.5)

    def test_agents_that_share_a_task_answer_it_separately(self):
        self.main("self.note([(await self.call(task)).answer for task in range(30)])", count=2,
                  model={"accuracy": "50%", "correlation": 0})
        self.assertEqual(2, len(set(self.notes())))

    def test_a_workload_gives_its_token_counts(self):
        self.write("trace.csv", "time_s,input_tokens,output_tokens\n0,70,7\n")
        self.agent("""
            async def on_request(self, number, payload_bytes):
                self.note(*self.tokens_of(number), *(await self.call(request=number)).tokens)
            """, workload={"replay": "trace.csv"})
        self.assertEqual(["70 0 7 70 0 7"], self.notes())


class Tasks(ModelsTest):
    TOOL_LOOP = """
        async def on_request(self, number, payload_bytes):
            task = self.begin_task(number)
            chat = self.conversation(task)
            try:
                await chat.call()
                await asyncio.sleep(3)
                self.accept(await chat.call(input_tokens=100))
            except ModelError as error:
                self.abandon(task, error.reason)
        """

    def test_the_latency_and_the_cost_are_those_of_the_whole_task(self):
        self.agent(self.TOOL_LOOP, workload={"requests": 10, "every": "1s"})
        result = self.simulate("--strict")
        tasks = result["outcome"]["models"]["tasks"]
        self.assertAlmostEqual(7.008, tasks["latency_ns"]["max"] / 1e9, delta=0.001)
        self.assertEqual((10, 0.0042), (result["work"]["model_requests"]["completed"], tasks["cost"]["p99"]))

    def test_abandoned_tasks_fail_a_strict_run(self):
        self.agent(self.TOOL_LOOP, {"caller": {"retries": 0}}, workload={"requests": 10, "every": "1s"}, limits={"requests": 5})
        work = self.simulate("--strict", code=CHECK_FAILED)["work"]["model_requests"]
        self.assertEqual((0, 10), (work["completed"], work["failed"]))

    def test_tasks_without_answers_have_no_accuracy_even_if_some_fail(self):
        for end, expected in (("self.complete(task)", (0, None)), ("self.accept(reply)", (4, 0.75))):
            with self.subTest(end):
                self.agent(f"""
                    async def on_request(self, number, payload_bytes):
                        task = self.begin_task(number)
                        reply = await self.call(task)
                        self.abandon(task, "no luck") if number == 1 else {end}
                    """, workload={"requests": 4, "every": "1s"})
                answers = self.simulate()["outcome"]["models"]["answers"]
                self.assertEqual(expected, (answers["results"], answers["accuracy"]))

    def test_a_task_pays_for_its_parts_and_for_the_unnamed_calls_of_its_coroutine(self):
        self.agent("""
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                await asyncio.gather(self.call(self.task_of(number, 1)), *(self.call() for _ in range(number)))
                self.complete(task)

            async def main(self):
                await asyncio.sleep(1.5)
                await self.call(input_tokens=0)
            """, workload={"requests": 2, "every": "1s"})
        tasks = self.simulate()["outcome"]["models"]["tasks"]
        self.assertEqual((0.004, 0.006, 0.001), (tasks["cost"]["min"], tasks["cost"]["max"], tasks["unattributed_cost"]))

    def test_another_model_does_not_read_the_cache_of_a_conversation(self):
        self.main("""
            chat = self.conversation()
            self.note(*[(await chat.call(model=model)).tokens.cached for model in ("small", "large", "large")])
            """, {"calls": {**CALLS, "cache_context": True}}, more_models=[{**MODEL, "name": "large"}])
        self.assertEqual(["0 0 2100"], self.notes())


class Replies(ModelsTest):
    def test_a_key_selects_the_text_the_tokens_and_the_duration(self):
        self.write("replies.csv", 'key,text,input_tokens,output_tokens,duration_s\n'
                                  'plan,"read, then\n""write"" ä",30,8,5\nb,x,1,1,1\n')
        self.main("""
            reply = await self.call(key="plan")
            self.note(reply.text, *reply.tokens, round(self.now))
            """, {"calls": {}}, replies="replies.csv")
        self.assertEqual(['read, then\n"write" ä 30 0 8 5'], self.notes())

    def test_a_missing_key_is_named(self):
        self.write("replies.jsonl", '{"key": "summary", "text": "short"}\n')
        self.main('await self.call(key="sumary")', replies="replies.jsonl")
        self.assertIn("UnknownReplayKey: replies.jsonl has no reply with the key `sumary`; did you mean `summary`?", self.failure())
        self.main('await self.call(key="summary")')
        self.assertIn("`provider` has no option `replies`", self.failure())


class Mistakes(ModelsTest):
    def test_arguments(self):
        cases = {"model='smal'": "did you mean `small`?", "imput_tokens=1": "did you mean `input_tokens`?",
                 "input_tokens=1.5": "expected an integer", "input_tokens=-1": "expected 0 to", "turns=0": "expected 1 to",
                 "budget=-1": "expected an amount", "'a prompt'": "task='a prompt': expected an integer",
                 "input_tokens=1": "the call has no `output_tokens`", "inputs=[5]": "expected a Reply"}
        attempt = "try:\n    await self.call({})\nexcept (TypeError, ValueError) as error:\n    self.note(error)\n"
        self.main("".join(map(attempt.format, cases)), {"calls": {}}, checks=[])
        notes = self.notes("--set", "promised_checks=false")  # no call is sent
        self.assertEqual(len(cases), len(notes))
        for expected, note in zip(cases.values(), notes):
            self.assertIn(expected, note)

    def test_options_are_checked_at_load(self):
        self.main("pass", {"caller": {"provider": "provder"}})
        self.assertIn("did you mean `provider`?", self.rejection())
        self.main("pass", {"calls": {"recording": "absent.csv"}})
        self.assertIn("cannot find `absent.csv`", self.rejection())


if __name__ == "__main__":
    unittest.main()
