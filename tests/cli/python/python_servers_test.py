"""Real servers and libraries as applications, each started as its own tutorial does it."""

import json
import re
import shlex
import shutil
import textwrap
import unittest

from application_support import ApplicationTest, group
from sizes import only_in_full
from support import CHECK_FAILED, OK, PROJECT

CLIENT = """
    import time, urllib.request
    for moment in (1, 4):
        time.sleep(moment - time.monotonic())
        for host in ("server-0", "server-1"):
            print(urllib.request.urlopen(f"http://{host}:8000/visits").read().decode().strip())
    """
COUNT = "import itertools\nvisits = itertools.count(1)\n"
FASTAPI = COUNT + "import fastapi\napp = fastapi.FastAPI()\napp.get('/visits')(lambda: next(visits))\n"
FLASK = COUNT + "import flask\napp = flask.Flask(__name__)\napp.route('/visits')(lambda: str(next(visits)))\n"
AIOHTTP = COUNT + """
from aiohttp import web
async def visit(request):
    return web.Response(text=str(next(visits)))
app = web.Application()
app.add_routes([web.get("/visits", visit)])
web.run_app(app, port=8000)
"""
TORNADO = COUNT + """
import asyncio, tornado.ioloop, tornado.web
class Visit(tornado.web.RequestHandler):
    def get(self):
        self.write(str(next(visits)))
app = tornado.web.Application([("/visits", Visit)])
async def main():
    app.listen(8000)
    await asyncio.Event().wait()
"""
REPLICA = """
    import json, os, pathlib, socket, sys, threading, time, uuid
    from pysyncobj import SyncObj, SyncObjConf, SyncObjException
    from pysyncobj.batteries import ReplList

    def report():
        with socket.socket(type=socket.SOCK_DGRAM) as out:
            while True:
                time.sleep(1)
                out.sendto(json.dumps(entries.rawData()).encode(), ("auditor-0", 1))

    class KeepsItsTerm(SyncObj):
        file = pathlib.Path("term")
        _SyncObj__raftCurrentTerm = property(lambda self: int(self.file.read_text()) if self.file.exists() else 0,
                                             lambda self, term: term and self.file.write_text(str(term)))

    entries, cls = ReplList(), KeepsItsTerm if "KEEP_TERM" in os.environ else SyncObj
    node = cls(sys.argv[1], sys.argv[2:], SyncObjConf(journalFile="journal"), consumers=[entries])
    threading.Thread(target=report).start()
    while True:
        try:
            entries.append(uuid.uuid4().hex[:4], sync=True, timeout=1)
        except SyncObjException:
            pass
        time.sleep(1)
    """
AUDITOR = """
    import json, socket
    longest, inbox = [], socket.socket(type=socket.SOCK_DGRAM)
    inbox.bind(("", 1))
    while True:
        entries = json.loads(inbox.recv(65536))
        assert entries[:len(longest)] == longest[:len(entries)], "a committed entry was replaced"
        longest = max(longest, entries, key=len)
        print(len(longest))
    """
KEYED = "--set", 'agents.client.python_application.arguments=["http://service-0:8000", --idempotent]'
SWARM = """
    swarm:
      of: replica
      faults: 3
      draw:
        - { behaviour: process_kill, agents: "replica[0]", at: 2s..6s, lasts: 100ms..10s }
        - { behaviour: process_kill, agents: "replica[1]", at: 2s..6s, lasts: 100ms..10s }
        - { behaviour: process_kill, agents: "replica[2]", at: 2s..6s, lasts: 100ms..10s }
    """


class Servers(ApplicationTest):
    def serve(self, code, run="server.py", options="", expected=("1", "1", "1", "2")):
        """The first server is killed between the client's visits."""
        self.write("server.py", code)
        self.write("client.py", textwrap.dedent(CLIENT))
        self.scenario(group("server", run, options, count=2), group("client", "client.py"), stop_at="5s",
                      more="faults: [{ behaviour: process_kill, agents: 'server[0]', at: 2s, lasts: 1s }]")
        self.assertEqual(list(expected), self.output("--no-trace", "--twice", "--strict")["client[0]"])

    @only_in_full
    def test_uvicorn_as_a_command(self):
        self.serve(FASTAPI, "uvicorn", "arguments: ['server:app']")

    def test_uvicorn_in_a_script(self):
        self.serve(FASTAPI + "import uvicorn\nuvicorn.run(app, host='0.0.0.0', port=8000)")

    @only_in_full
    def test_flask_as_a_command(self):
        self.serve(FLASK, "flask", "arguments: [--app, server, run, --port, '8000']")

    def test_flask_in_a_script(self):
        self.serve(FLASK + "app.run(port=8000)")

    def test_aiohttp(self):
        self.serve(AIOHTTP)

    def test_tornado(self):
        self.serve(TORNADO + "asyncio.run(main())")

    @only_in_full
    def test_tornado_with_its_own_loop(self):
        self.serve(TORNADO + "app.listen(8000)\ntornado.ioloop.IOLoop.current().start()")

    def test_http_server(self):
        self.write("site/visits", "none")
        self.serve("", "http.server", "folder: site", expected=["none"] * 4)


class Searches(ApplicationTest):
    def test_the_example_charges_twice_after_a_kill_unless_it_has_an_idempotency_key(self):
        shutil.copytree(PROJECT / "docs/examples/payments", self.folder, dirs_exist_ok=True)
        kill = "faults=[{ behaviour: process_kill, agents: service, at: 500ms, lasts: 10ms }]"
        run = "run", "payments.yaml", "--no-trace", "--cause-runs=0", "--set", kill
        self.assertIn("charged for ['book', 'book',", self.expect(CHECK_FAILED, self.conclave(*run)).stdout)
        self.expect(OK, self.conclave(*run, *KEYED))

    @only_in_full
    def test_the_recipe_of_the_duplicate_charge_works_as_printed(self):
        shutil.copytree(PROJECT / "docs/examples/payments", self.folder / "docs/examples/payments")
        recipe = (PROJECT / "docs/recipes.md").read_text().split("## Find a duplicate charge")[1].split("\n## ")[0]
        (search, _), (corrected, shown) = re.findall(r"(?s)```(?:sh\n|console\n\$ )conclave (.*?)\n(.*?)```",
                                                     recipe.replace("\\\n", ""))
        found = self.expect(CHECK_FAILED, self.conclave(*shlex.split(search), timeout=600))
        self.assertRegex(found.stdout, r"charged for \[.*('\w+'), \1")
        self.expect(OK, self.conclave("run", "found.yaml", "--no-trace", *KEYED))
        self.assertIn(shown, self.expect(OK, self.conclave(*shlex.split(corrected), timeout=600)).stdout)

    @only_in_full
    def test_the_hang_of_a_client_without_a_timeout_shrinks_to_one_crash(self):
        shutil.copytree(PROJECT / "docs/examples/payments", self.folder, dirs_exist_ok=True)
        self.write("client.py", (self.folder / "client.py").read_text().replace(", timeout=3", ""))
        search = self.conclave("explore", "shop.yaml", "--schedules=100", "--json", *KEYED, timeout=600)
        found = json.loads(self.expect(CHECK_FAILED, search).stdout)["found"]
        self.assertEqual(("application_states", True, 1), (found["check"], found["confirmed"], len(found["faults"])))
        self.assertRegex(found["faults"][0], "behaviour: (crash_recover|power_failure), agents: service,")

    def replicas(self, more=""):
        self.write("replica.py", textwrap.dedent(REPLICA))
        self.write("auditor.py", textwrap.dedent(AUDITOR))
        self.scenario(group("replica", "replica.py", "arguments: ['{host:4321}', '{*peers:4321}']", count=3),
                      group("auditor", "auditor.py"), more=more, stop_at="22s")

    def test_pysyncobj_recovers_from_its_journal(self):
        self.replicas("faults: [{ behaviour: process_kill, agents: 'replica[0]', at: 8s, lasts: 1s }]")
        self.assertGreater(int(self.output("--no-trace", "--twice")["auditor[0]"][-1]), 15)

    @only_in_full
    def test_a_swarm_finds_that_pysyncobj_forgets_its_term(self):
        # PySyncObj 0.3 replaces a committed entry after restarts: https://github.com/bakwc/PySyncObj/pull/202
        self.replicas(SWARM)
        batches = (self.conclave("swarm", "run.yaml", "--first", first, "--seeds", 3, "--jobs", 1) for first in range(12, 250, 3))
        found = self.expect(CHECK_FAILED, next(done for done in batches if done.returncode != OK)).stdout
        self.assertIn("a committed entry was replaced", found)
        seed = re.search(r"--seed (\d+)", found)[1]
        self.output("--no-trace", "--swarm", "--seed", seed, "--set", "agents.replica.python_application.environment=[KEEP_TERM=1]")


if __name__ == "__main__":
    unittest.main()
