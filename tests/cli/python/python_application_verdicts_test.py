"""An application passes only if it has worked: its final state, and the errors that its server catches."""

import json
import shutil
import textwrap
import unittest

from application_support import ApplicationTest, group
from sizes import only_in_full
from support import CHECK_FAILED, OK, USAGE, PROJECT

SERVERS = {
    "socketserver": """
        import socketserver
        socketserver.TCPServer(("", 80), lambda link, *_: handle(link)).serve_forever()""",
    "flask": """
        import flask
        app = flask.Flask(__name__)
        app.route("/")(handle)
        app.run(port=80)""",
    "fastapi": """
        import fastapi, uvicorn
        app = fastapi.FastAPI()
        app.get("/")(handle)
        uvicorn.run(app, port=80, log_level="critical")""",
    "aiohttp": """
        from aiohttp import web
        async def get(request):
            handle()
        app = web.Application()
        app.add_routes([web.get("/", get)])
        web.run_app(app, port=80)""",
    "tornado": """
        import tornado.ioloop, tornado.web
        tornado.web.Application([("/", type("Get", (tornado.web.RequestHandler,), {"get": handle}))]).listen(80)
        tornado.ioloop.IOLoop.current().start()""",
}
ONLY_KILLS = [f"--without={kind}" for kind in ("losses", "delays", "duplicates", "partitions", "one_way_partitions", "restarts",
                                               "pauses", "connection_resets")]
CLIENT = """
import contextlib, socket, time
with contextlib.suppress(OSError), socket.create_connection(("server-0", 80), 1) as link:
    time.sleep(0.5)
    link.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
    link.recv(1000)
"""


class VerdictTest(ApplicationTest):
    def judge(self, code=OK, *arguments, file="run.yaml"):
        """The level of each kind of advisory. `failures` then has the detail of each check that fails."""
        self.report = self.run_json(file, "--no-trace", "--cause-runs=0", *arguments, code=code, environment=self.environment)
        self.failures = {each["name"]: each["detail"] for each in self.report["checks"] if each["verdict"] != "pass"}
        return {each["kind"]: each["level"] for each in self.report["advisories"] if each["kind"] != "unstated_warnings"}


class FinalStates(VerdictTest):
    def setUp(self):
        super().setUp()
        self.write("ends.py", "")
        self.write("waits.py", "import time\nwhile True:\n    time.sleep(1)")
        self.write("serves.py", "import socket\nsocket.create_server(('', 80)).accept()")

    def test_a_declared_state_is_checked_and_the_summary_has_each_group(self):
        exited, running = "expected_final_state: exited", "expected_final_state: running"
        self.scenario(group("a", "ends.py", exited), group("b", "waits.py", running, count=2),
                      more="faults: [{ behaviour: crash, agents: 'b[1]', at: 1s }]")
        summary = self.expect(OK, self.conclave("run", "run.yaml", "--strict")).stdout
        self.assertRegex(summary, "applications +a: 1 exited · b: 1 running, 1 down")
        for script, state, text in (("ends.py", running, "has exited"), ("waits.py", exited, "still running.*waits.py:3")):
            self.scenario(group("a", script, state))
            self.judge(CHECK_FAILED)
            self.assertRegex(self.failures["application_states"], text)

    def test_a_missing_greenlet_is_no_violation(self):
        self.write("hide.py", "import sys\nsys.modules['greenlet'] = None")
        self.scenario(group("a", "ends.py"), more="python: [hide.py]")
        for command in ("run", "explore"):
            self.assertIn("needs the package greenlet", self.expect(USAGE, self.conclave(command, "run.yaml")).stderr)

    def test_by_default_only_a_server_may_still_run(self):
        self.scenario(group("a", "ends.py"), group("b", "serves.py"), group("c", "waits.py"))
        self.judge(CHECK_FAILED)
        self.assertRegex(self.failures["application_states"], r"^c\[0\] is still running.*waits.py:3.*: running` allows")

    @only_in_full
    def test_the_example_fails_with_a_wrong_port_a_wrong_table_or_a_dead_server(self):
        shutil.copytree(PROJECT / "docs/examples/payments", self.folder, dirs_exist_ok=True)
        self.judge(OK, "--strict", file="payments.yaml")
        for change in ("agents.client.python_application.arguments=['http://service-0:8080']",
                       "faults=[{ behaviour: crash, agents: service, at: 1s }]"):
            self.judge(CHECK_FAILED, "--set", change, file="payments.yaml")
        self.write("service.py", (self.folder / "service.py").read_text().replace("INTO charges", "INTO chargse"))
        self.assertEqual("warning", self.judge(CHECK_FAILED, file="payments.yaml")["logged_exception"])


class CaughtErrors(VerdictTest):
    def serve(self, statement, server="socketserver", more=""):
        self.write("server.py", f"import socket\ndef handle(link=None):\n    {statement}\n{textwrap.dedent(SERVERS[server])}")
        self.write("client.py", CLIENT)
        self.scenario(group("server", "server.py"), group("client", "client.py"), more=more, stop_at="3s")

    def check_server(self, server):
        self.serve("assert False, 'negative'", server)
        self.judge(CHECK_FAILED)
        self.assertRegex(self.failures["no_exceptions"], r"server\[0\].*AssertionError: negative")
        self.serve("{}['table']", server)
        self.assertEqual("warning", self.judge(CHECK_FAILED)["logged_exception"])

    def test_an_assertion_fails_and_another_exception_warns(self):
        self.check_server("socketserver")

    @only_in_full
    def test_likewise_in_each_framework(self):
        for server in list(SERVERS)[1:]:
            with self.subTest(server):
                self.check_server(server)

    def test_a_fault_explains_only_the_errors_of_its_connections(self):
        kill = "faults: [{ behaviour: process_kill, agents: client, at: 200ms, lasts: 1s }]"
        for statement, expected in (("link.recv(99)[0]", {"logged_connection_error": "note"}),
                                    ("link.recv(99) and socket.create_connection(('server-0', 1))",
                                     {"logged_exception": "warning"}),
                                    ("link.makefile().read() and {}['table']", {"logged_exception": "warning"})):
            self.serve(statement, more=kill)
            self.assertEqual(expected, self.judge(CHECK_FAILED if "logged_exception" in expected else OK))

    @only_in_full
    def test_a_search_finds_an_assertion_that_needs_a_fault(self):
        self.serve("assert not vars(handle), 'a second request'; handle.seen = 1; link.recv(99)")
        done = self.conclave("explore", "run.yaml", "--schedules", 60, "--jobs", 1, "--json", *ONLY_KILLS)
        found = json.loads(self.expect(CHECK_FAILED, done).stdout)["found"]
        self.assertEqual(("no_exceptions", 1), (found["check"], len(found["faults"])))

    def test_an_assertion_fails_in_an_unread_future_and_in_an_rpc_handler(self):
        self.application("""
            import concurrent.futures, contextlib, xmlrpc.client, xmlrpc.server
            def fail(text):
                assert False, text
            server = xmlrpc.server.SimpleXMLRPCServer(("", 80))
            server.register_function(fail)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                with contextlib.suppress(AssertionError):
                    list(pool.map(fail, ["caught", "cancelled"]))
                pool.submit(fail, "unread")
                pool.submit(server.handle_request)
                with contextlib.suppress(xmlrpc.client.Fault):
                    xmlrpc.client.ServerProxy("http://node-0").fail("remote")
            """)
        self.judge(CHECK_FAILED)
        self.assertRegex(self.failures["no_exceptions"], r"AssertionError: unread(?s:.*)and 1 more")

    def test_the_user_may_catch_anything_but_a_refusal(self):
        self.write("site-packages/retry.py", "import logging\ndef call(f):\n    try: f()\n    finally: logging.exception('once')")
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")
        self.application("""
            import logging, os, retry, traceback
            def fail():
                assert False
            for action in (fail, lambda: retry.call(fail), lambda: os.system("true")):
                try:
                    action()
                except Exception:
                    logging.exception("mine")
                    traceback.print_exc()
            """)
        self.assertEqual({"refused_operation": "warning"}, self.judge(CHECK_FAILED))


class Output(ApplicationTest):
    def test_the_prefix_can_be_turned_off(self):
        self.write("own.py", "import conclave\n@conclave.protocol('own')\nclass O(conclave.Agent):\n def on_start(self): print(2)")
        self.write("main.py", "print(1)")
        self.scenario(group("a", "main.py"), "  - { group: b, count: 1, stack: [own] }\n", more="python: [own.py]")
        done = self.expect(OK, self.conclave("run", "run.yaml", environment={"CONCLAVE_PRINT_PREFIX": "0"}))
        self.assertEqual("1\n2\n", done.stderr)


if __name__ == "__main__":
    unittest.main()
