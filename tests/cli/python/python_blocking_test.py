"""Blocking code in simulated time, and the border of the simulation. The only real socket here is this file's own mock."""

import socket
import textwrap
import unittest

from python_support import SCENARIO, PythonTest, in_main
from support import OK

ALONE = SCENARIO.replace("count: 3", "count: 1").replace("10s", "1h")
IMPORTS = "import concurrent.futures, queue, select, socket, threading, time\n"


class BlockingTest(PythonTest):
    def main(self, body, before="", **settings):
        self.define(IMPORTS + textwrap.dedent(before) + in_main(body).replace("async def main", "def main"), **settings)

    def agent(self, methods, **settings):
        self.define(IMPORTS + '@conclave.protocol("mine", blocking=True)\nclass Blocking(Base):\n'
                    + textwrap.indent(textwrap.dedent(methods), "    "), **settings)


class Threads(BlockingTest):
    def test_threads_pools_locks_and_queues(self):
        self.main("""
            lock, results, own = threading.RLock(), queue.SimpleQueue(), threading.local()
            def work(number):
                own.number = number
                with lock, lock:
                    time.sleep(1)
                results.put((own.number, self.now))
            threads = [threading.Thread(target=work, args=[number]) for number in range(3)]
            for thread in threads:
                thread.start()
            threads[2].join(0.5)
            self.note(self.now, threads[2].is_alive(), [results.get() for _ in threads], threading.Event().wait(1), self.now)
            with concurrent.futures.ThreadPoolExecutor(2) as pool:
                futures = [pool.submit(lambda seconds: time.sleep(seconds) or self.now, each) for each in (3, 1, 1)]
                self.note([each.result() for each in concurrent.futures.as_completed(futures)])
                pool.submit(time.sleep, 1)
            self.note(self.now)
            results.get()
            """, scenario=ALONE)
        self.assertEqual(["0.5 True [(0, 1.0), (1, 2.0), (2, 3.0)] False 4.0", "[5.0, 6.0, 7.0]", "8.0"], self.notes("--twice"))
        self.assertRegex((self.folder / "run/verdict.json").read_text(), r"waits in a lock, queue or event of threads at mine.py")

    def test_the_list_of_threads_and_the_pool_of_multiprocessing(self):
        self.main("""
            threading.Timer(1.5, int).start()
            while threading.active_count() > 1:
                time.sleep(1)
            with multiprocessing.pool.ThreadPool(2) as pool:
                pool.map(time.sleep, [1, 1, 1])
            self.note(self.now)
            """, "import multiprocessing.pool\n")
        self.assertEqual(["4.0"] * 3, self.notes())

    def test_private_loops_run_beside_the_agents_own(self):
        self.define(IMPORTS + in_main("""
            async def inner(seconds):
                await asyncio.gather(asyncio.sleep(seconds), asyncio.to_thread(time.sleep, 1.5))
                reader, writer = await asyncio.open_connection("localhost", 7)
                return await reader.read(), round(self.now, 1)
            await asyncio.start_server(lambda reader, writer: writer.write(b"hi") or writer.close(), None, 7)
            self.note(await asyncio.gather(*(asyncio.to_thread(asyncio.run, inner(each)) for each in (2, 1))))
            """), scenario=ALONE)
        self.assertEqual(["[(b'hi', 2.0), (b'hi', 1.5)]"], self.notes())

    def test_a_coroutine_that_blocks_holds_up_the_other_tasks(self):
        self.agent("""
            async def main(self):
                async def block():
                    await asyncio.sleep(0.5)
                    time.sleep(2)
                    return self.now
                self.note(await asyncio.gather(block(), block(), asyncio.to_thread(lambda: time.sleep(1) or self.now)))
            """, scenario=ALONE)
        self.assertEqual(["[2.5, 4.5, 1.0]"], self.notes())
        self.assertIn("blocked_event_loop", (self.folder / "run/verdict.json").read_text())

    def test_handlers_wait_concurrently_below_layers_and_across_a_crash(self):
        self.agent("""
            def on_start(self):
                if self.id:
                    self.note(self.block_on(self.ask(0, Noted("question"))).text, round(self.now, 1))

            def on_message(self, sender, message):
                time.sleep(2)
                return Noted("answer")
            """, scenario=SCENARIO.replace("[mine]", "[exactly_once, mine]"),
                   more='faults: [{ behaviour: crash, agents: "peer[0]", at: 1s, until: 3s }]')
        self.assertEqual(["answer 3.0"] * 2, self.notes("--twice"))

    def test_a_thread_that_catches_everything_ends_with_its_agent(self):
        self.main("""
            while True:
                try:
                    time.sleep(1)
                    self.broadcast(Noted("hello"))
                except BaseException:
                    pass
            """)
        self.expect(OK, self.conclave("explore", "mine.yaml", "--schedules", 10, "--jobs", 1))

    def test_errors_that_no_retry_can_hide(self):
        for code, reason in (("with LOCK: time.sleep(1)", "is used by another agent"),
                             ("SHARED.setdefault(0, socket.socket()).listen()", "a socket of peer[0] is used by another agent"),
                             ("threading.Timer(1, int, ['x']).start()", "ValueError")):
            self.main(f"try:\n    {code}\nexcept BaseException:\n    pass", "LOCK, SHARED = threading.Lock(), {}\n")
            self.assertIn(reason, self.failure())

    def test_without_greenlet_only_waiting_fails(self):
        self.main("self.note(concurrent.futures.ThreadPoolExecutor().submit(abs, -1).result())\ntime.sleep(1)",
                  "import sys\nsys.modules['greenlet'] = None\n", scenario=ALONE)
        self.assertIn("needs the package greenlet", self.failure())
        self.assertEqual(1, len(self.emitted("noted")))


class Sockets(BlockingTest):
    def test_requests_and_the_standard_http_server(self):
        self.main("""
            if self.id == 0:
                http.server.ThreadingHTTPServer(("", 80), Handler).serve_forever()
            time.sleep(2 * self.id)
            self.note(SESSION.get("http://peer-0/").text, round(self.now, 1))
            for url in ("http://peer-0/", "http://peer-0:81/"):
                try:
                    requests.get(url, timeout=0.2)
                except requests.RequestException as error:
                    self.note(type(error).__name__)
            """, """
            import http.server, requests
            SESSION = requests.Session()
            class Handler(http.server.BaseHTTPRequestHandler):
                protocol_version = "HTTP/1.1"
                def do_GET(self):
                    time.sleep(1)
                    self.send_response(200)
                    self.send_header("Content-Length", "6")
                    self.end_headers()
                    self.wfile.write(socket.getfqdn(self.client_address[0]).encode())
            """)
        errors = ["ReadTimeout", "ConnectionError"]
        self.assertEqual(["peer-1 3.0", *errors, "peer-2 5.0", *errors], self.notes("--twice"))

    def test_datagrams_select_and_back_pressure(self):
        self.main("""
            udp = socket.socket(type=socket.SOCK_DGRAM)
            udp.bind(("", 53))
            self.note(select.select([udp], [], [], 1)[0], self.now)
            udp.sendto(b"abc", ("peer", 53))
            self.note(select.select([udp], [], [])[0] == [udp], udp.recvfrom(2))
            server = socket.create_server(("", 80))
            threading.Timer(5, lambda: self.note(len(server.accept()[0].makefile("rb").read()))).start()
            socket.create_connection(("localhost", 80)).sendall(bytes(7_000_000))
            self.note(round(self.now))
            """, scenario=ALONE)
        self.assertEqual(["[] 1.0", "True (b'ab', ('10.0.0.1', 53))", "6", "7000000"], self.notes())

    def test_host_names_need_no_event_loop(self):
        self.define("""
            import inspect, platform, socket
            AT_IMPORT = socket.getfqdn()
            class Mine(Base):
                def on_start(self):
                    inspect.getmembers(self)  # as mail servers do with their handlers
                    self.note(AT_IMPORT, platform.node(), socket.getfqdn(), socket.gethostbyname(socket.gethostname()),
                              socket.gethostbyaddr("peer[2]"), socket.getnameinfo((self.address_of(0), 25), 0))
            """)
        self.assertEqual("localhost peer-1 peer-1 10.0.0.2 ('peer-2', [], ['10.0.0.3']) ('peer-0', '25')", self.notes()[1])


class Outside(BlockingTest):
    def setUp(self):
        super().setUp()
        self.mock = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.mock.close)
        self.mock.setblocking(False)
        self.connect = f"socket.create_connection({self.mock.getsockname()}).close()\n"

    def test_nothing_reaches_the_mock(self):
        unread_address = "socket.socket().connect(None)\n"  # reading one could ask the real resolver
        for before in (self.connect, unread_address, "import subprocess\nsubprocess.run(['true'])\n"):
            self.main("pass", before)
            self.assertIn("would leave the simulation while `mine` is imported", self.rejection())
        self.main("pass", f"try:\n    {self.connect}except OSError:\n    pass\n")
        self.assertIn("outside_access", [each["kind"] for each in self.simulate()["advisories"]])
        self.main(f"EARLY.connect({self.mock.getsockname()})", "EARLY = socket.socket()\n", more="python_outside_access: true")
        self.assertIn("outside the simulation", self.failure())
        self.assertRaises(BlockingIOError, self.mock.accept)

    def test_the_scenario_can_allow_it_during_imports(self):
        self.main("pass", self.connect, more="python_outside_access: true")
        self.assertIn("has left the simulation", str(self.simulate("--strict")["notes"]))
        self.mock.accept()[0].close()


if __name__ == "__main__":
    unittest.main()
