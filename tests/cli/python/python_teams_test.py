"""A team on several hosts: a task follows its work, and members can lie whatever they speak."""

import json
import math
import textwrap
import unittest

from python_support import PythonTest
from sizes import count as sized, in_both_sizes, only_in_full, sample

# A call takes 1 s, and costs 0.002. A round trip takes 4 ms.
MODEL = {"name": "m", "first_token": "1s", "prices": {"input": 1, "output": 10}}
CALLS = {"calls": {"input_tokens": 1000, "output_tokens": 100}}
TEAM = """
    import collections, http.client, http.server, json, socket, socketserver
    from conclave.gateway import TaskAnswer, answer_of, base_url
    from conclave.models import ModelAgent

    QUESTION = json.dumps({"model": "m", "messages": [{"role": "user", "content": "2 + 2?"}]})

    def post(host, path="/v1/chat/completions", body=QUESTION):
        connection = http.client.HTTPConnection(host)
        connection.request("POST", path, body)
        return json.load(connection.getresponse())

    def solve():
        return answer_of(post("gateway")["id"])

    class Solver:
        async def solve(self):
            return await asyncio.to_thread(solve)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(solve()).encode())

        def log_message(self, *arguments):
            pass

    @conclave.message
    class Job:
        task: int = 0
        answer: int = 0
    """
VOTING_LEAD = """
    async def on_request(self, number, payload_bytes):
        task = self.begin_task(number)
        answers = await asyncio.gather(*map(self.consult, self.group("specialist")))
        (answer, votes), = collections.Counter(each.answer for each in answers).most_common(1)
        self.accept(TaskAnswer(task, answer)) if votes >= 2 else self.abandon(task, "no majority")
    """
# Each form: how the lead consults a specialist, the specialist's methods, and the round trips besides those to the provider.
FORMS = {
    "built-in calls": ("await self.ask(specialist, Job())", """
        @conclave.on(Job)
        async def work(self, lead, job):
            return Job(*(await self.call(self.running_task()))[:2])
        """, 1),
    "remote objects": ("await self.proxy(specialist).solve()", "async def main(self): self.serve(Solver())", 3),
    "HTTP": ("TaskAnswer(*await asyncio.to_thread(post, self.address_of(specialist)))",
             "def main(self): http.server.ThreadingHTTPServer(('', 80), Handler).serve_forever()", 4),
    "one agent": ("await Solver().solve()", "async def main(self): pass", 2),
}


def indented(code):
    return textwrap.indent(textwrap.dedent(code), "    ") + "\n"


class TeamTest(PythonTest):
    def team(self, lead, specialist, code="", requests=2, every="10s", specialists=3, model=None, faults=()):
        scenario = {
            "seed": 1, "python": ["mine.py"], "stop_at": "1h", "faults": list(faults),
            "platform": {"star": {"hosts": 3 + specialists, "latency": "1ms", "bandwidth": "100Gbps"}},
            "agents": [{"group": "provider", "count": 1, "stack": ["model_provider"],
                        "model_provider": {"models": [{**MODEL, **(model or {})}]}},
                       {"group": "gateway", "count": 1, "stack": ["chat_gateway"], "chat_gateway": CALLS},
                       {"group": "specialist", "count": specialists, "stack": ["specialist"], "specialist": CALLS},
                       {"group": "lead", "count": 1, "stack": ["lead"], "workload": {"requests": requests, "every": every}}]}
        self.define(textwrap.dedent(TEAM) + textwrap.dedent(code)
                    + '\n@conclave.protocol("specialist")\nclass Specialist(Base, ModelAgent):\n' + indented(specialist)
                    + '\n@conclave.protocol("lead")\nclass Lead(Base, ModelAgent):\n' + lead, scenario=json.dumps(scenario))
        self.result = self.simulate("--trace")
        self.kinds = {each["kind"] for each in self.result["advisories"]}
        return self.result["outcome"]["models"]

    def voting(self, form, **settings):
        consult, specialist, _ = FORMS[form]
        return self.team(indented(VOTING_LEAD) + indented(f"async def consult(self, specialist): return {consult}"), specialist,
                         **settings)


class FourForms(TeamTest):
    @in_both_sizes
    def test_one_cost_latency_and_accuracy(self):
        tasks, p = sized(12, 60), 0.6
        for form, (_, _, round_trips) in FORMS.items():
            with self.subTest(form):
                models = self.voting(form, requests=tasks, every="300ms", model={"accuracy": f"{p:.0%}", "correlation": 0,
                                                                                 "common_wrong_answer": "0%"})
                cost, latency = models["tasks"]["cost"], models["tasks"]["latency_ns"]
                self.assertEqual((tasks, 0.006, 0.006), (cost["count"], cost["min"], cost["max"]))
                self.assertAlmostEqual(1 + 0.004 * (1 + round_trips), latency["p50"] / 1e9, delta=0.0001)
                # Wrong answers differ, so exactly the tasks with two right answers have a result, and all results are right.
                right = [line["record"] for line in self.emitted("answer_given")]
                majorities = {each["task"] for each in right if sum(other["answer"] == each["answer"] for other in right) >= 2}
                self.assertEqual(len(majorities) / tasks, models["answers"]["accuracy"])
                expected = p**3 + 3 * p**2 * (1 - p)
                deviation = math.sqrt(expected * (1 - expected) / tasks)
                self.assertAlmostEqual(expected, models["answers"]["accuracy"], delta=3 * deviation)

    @only_in_full
    def test_with_fully_correlated_errors_the_same_tasks_are_wrong(self):
        accepted = []
        for form in FORMS:
            accuracy = self.voting(form, requests=10, model={"accuracy": "50%", "correlation": 1})["answers"]["accuracy"]
            accepted.append([line["record"] for line in self.emitted("result_accepted")])
            self.assertEqual((accepted[0], 10), (accepted[-1], len(accepted[-1])), form)
            self.assertTrue(0 < accuracy < 1)

    @in_both_sizes
    def test_one_wrong_answer_is_outvoted_and_two_that_agree_are_not(self):
        cases = ("[0]", "shared", (2, 1)), ("[0..1]", "shared", (2, 0)), ("[0..1]", "own", (0, 0))
        for index, form in enumerate(("built-in calls", "remote objects", "HTTP")):
            for agents, answer, expected in sample(cases, 3, index):
                with self.subTest(form=form, agents=agents, answer=answer):
                    fault = {"behaviour": "wrong_answer", "agents": f"specialist{agents}", "answer": answer}
                    models = self.voting(form, faults=[fault])
                    self.assertEqual(expected, (models["tasks"]["completed"], models["answers"]["accuracy"]))
                    self.assertEqual(2 if agents == "[0]" else 4, len(self.emitted("fault_injected")))


class Following(TeamTest):
    """Request n needs n calls, and the requests overlap. So the costs are right only if each call has its own task."""
    LEAD = """
        async def on_request(self, number, payload_bytes):
            task = self.begin_task(number)
            await self.consult(self.group("specialist")[0], number)
            self.complete(task)
        """
    WORK = """
        async def work(count):
            for _ in range(int(count)):
                await asyncio.to_thread(solve)
            return "{}"
        """

    def follow(self, lead, specialist, code="", every="300ms"):
        tasks = self.team(indented(self.LEAD) + indented(lead), specialist, textwrap.dedent(self.WORK) + textwrap.dedent(code),
                          requests=3, every=every, specialists=1)["tasks"]
        self.assertEqual([3, 0.002, 0.004, 0.006, 0],
                         [tasks["completed"], *(tasks["cost"][each] for each in ("min", "p50", "max")), tasks["unattributed_cost"]])
        self.assertFalse(self.kinds & {"unattributed_calls", "late_calls"})

    def test_asks(self):
        lead = "async def consult(self, to, count): await self.ask(to, Job(self.running_task(), count))"
        for name, specialist in {
            "a blocking handler": """
                @conclave.on(Job)
                def take(self, lead, job):
                    return [Job(*solve()) for _ in range(job.answer)][0]
                """,
            "base_url() with the task": """
                @conclave.on(Job)
                def take(self, lead, job):
                    path = base_url(self, job.task).partition(":80")[2] + "/chat/completions"
                    return [post("gateway", path) for _ in range(job.answer)] and job
                """,
            "receive(), and calls without a task": """
                async def main(self):
                    while True:
                        lead, job = await self.receive()
                        await asyncio.gather(*(self.call() for _ in range(job.answer)))
                        self.reply(lead, job, job)
                """,
        }.items():
            with self.subTest(name):
                self.follow(lead, specialist)

    def test_lines_of_several_tasks_in_one_segment(self):
        lead = """
            async def main(self):
                self.reader, self.writer = await asyncio.open_connection("specialist", 80)

            async def consult(self, to, count):
                await asyncio.sleep(2 - self.now)
                self.writer.write(b"%d\\n" % count)
                await asyncio.sleep(10)
            """
        for name, body in {"in turn": "await work(line)", "at once": "asyncio.create_task(work(line))"}.items():
            serve = f"""
                async def handle(reader, writer):
                    while line := await asyncio.wait_for(reader.readline(), 7200):
                        {body}

                async def serve():
                    await (await asyncio.start_server(handle, None, 80)).serve_forever()
                """
            with self.subTest(name):
                self.follow(lead, "async def main(self): await serve()", serve)
        with self.subTest("in a private loop"):
            self.follow(lead, "def main(self): asyncio.run(serve())", serve)
        with self.subTest("a blocking socket"):
            self.follow(lead, """
                def main(self):
                    for line in socket.create_server(("", 80)).accept()[0].makefile():
                        [solve() for _ in range(int(line))]
                """)

    def test_a_worker_that_connects_and_takes_jobs(self):
        self.follow("""
            async def main(self):
                await asyncio.start_server(lambda reader, writer: setattr(self, "writer", writer), None, 80)

            async def consult(self, to, count):
                await asyncio.sleep(1)
                self.writer.write(b"%d\\n" % count)
                await asyncio.sleep(10)
            """, """
            async def main(self):
                reader, writer = await asyncio.open_connection("lead", 80)
                while line := await reader.readline():
                    await work(line)
            """)

    @only_in_full
    def test_servers_that_keep_their_connections(self):
        """The first request has ended when the third takes its connection."""
        lead = """
            session = requests.Session()

            async def consult(self, to, count):
                (await asyncio.to_thread(self.session.post, f"http://specialist/{count}")).raise_for_status()
            """
        for name, code in {
            "aiohttp": """
                from aiohttp import web
                async def handle(request):
                    return web.Response(text=await work(request.path[1:]))
                def serve():
                    app = web.Application()
                    app.router.add_post("/{count}", handle)
                    web.run_app(app, port=80, print=None)
                """,
            "uvicorn": """
                import uvicorn
                async def app(scope, receive, send):
                    await work(scope["path"][1:])
                    await send({"type": "http.response.start", "status": 200})
                    await send({"type": "http.response.body"})
                def serve():
                    uvicorn.run(app, host="0.0.0.0", port=80, lifespan="off", log_level="error")
                """,
            "Tornado": """
                import tornado.web
                class Page(tornado.web.RequestHandler):
                    async def post(self, count):
                        self.write(await work(count))
                async def listen():
                    tornado.web.Application([("/(.*)", Page)]).listen(80)
                    await asyncio.Event().wait()
                def serve():
                    asyncio.run(listen())
                """,
        }.items():
            with self.subTest(name):
                self.follow(lead, "def main(self): serve()", "import requests\n" + textwrap.dedent(code), every="600ms")

    def test_a_run_says_what_the_cost_per_task_leaves_out_or_may_misplace(self):
        lead = indented(self.LEAD) + indented("async def consult(self, to, count): self.send(to, Job())")
        handler = "@conclave.on(Job)\ndef take(self, lead, job):\n    {}\n    return job"
        self.assertEqual(0.004, self.team(lead, handler.format("solve()"))["tasks"]["unattributed_cost"])
        self.assertIn("leaves out 2 conversations with a cost of 0.004", json.dumps(self.result["advisories"]))
        lead = lead.replace("self.send(to, Job())", "await self.ask(to, Job())")
        self.assertEqual(0.002, self.team(lead, handler.format("self.spawn(Solver().solve())"))["tasks"]["cost"]["max"])
        self.assertEqual({"late_calls"}, self.kinds & {"unattributed_calls", "late_calls"})


class HttpBehaviours(PythonTest):
    CODE = """
        import http.client, http.server

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"])) + self.path.partition("?")[2].encode()
                self.send_response(200)
                if self.path == "/chunked":
                    self.send_header("Transfer-Encoding", "chunked")
                    body = b"%x\\r\\n%b\\r\\n0\\r\\n\\r\\n" % (len(body), body)
                elif self.path in ("/closing", "/events"):
                    self.send_header("Connection", "close")
                    self.send_header("Content-Type", "text/event-stream" if self.path == "/events" else "text/plain")
                else:
                    self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                for byte in body:
                    self.wfile.write(bytes([byte]))

            def log_message(self, *arguments):
                pass

        @conclave.behaviour("liar")
        class Liar(conclave.Behaviour):
            def on_http_request(self, receiver, request):
                return conclave.replace(request, body=b"forged " + request.body)

            def on_http_response(self, receiver, response):
                return conclave.replace(response, status=202, body=response.body + b" too")

        @conclave.behaviour("idle")
        class Idle(conclave.Behaviour):
            def on_http_response(self, receiver, response):
                return response

        class Mine(Base):
            def main(self):
                if self.id == 1:
                    http.server.ThreadingHTTPServer(("", 80), Handler).serve_forever()
                connection = http.client.HTTPConnection(self.address_of(1))
                for path in ("/plain?q", "/chunked", "/closing", "/events") if self.id == 0 else ():
                    connection.request("POST", path, b"a")
                    response = connection.getresponse()
                    self.note(response.status, response.read().decode())
        """

    def test_whole_requests_and_responses_are_altered(self):
        honest = ["200 aq", "200 a", "200 a", "200 a"]
        for fault, expected in (
                ({"agents": "peer[1]"}, ["202 aq too", "202 a too", "202 a too", "200 a"]),
                ({"agents": "peer[0]"}, ["200 forged aq", *["200 forged a"] * 3]),
                ({"agents": "peer[1]", "when": {"fields": {"path": "/chunked"}}}, ["200 aq", "202 a too", "200 a", "200 a"]),
                ({"agents": "peer[1]", "from": "5s"}, honest), ({"agents": "peer[1]", "behaviour": "idle"}, honest)):
            with self.subTest(fault):
                self.define(self.CODE, f"faults: {json.dumps([{'behaviour': 'liar', **fault}])}")
                stated = ("--set", "expect.warnings=[idle_behaviour]") if expected == honest else ()
                self.assertEqual(expected, self.notes(*stated))
                self.assertEqual(sum(map(str.__ne__, honest, expected)), len(self.emitted("fault_injected")))
                self.assertEqual(fault["agents"] == "peer[1]", "unaltered_http" in (self.folder / "run/verdict.json").read_text())


if __name__ == "__main__":
    unittest.main()
