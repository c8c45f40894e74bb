"""A stop applies at its time, and stops combine in any order."""

import unittest

from python_support import PythonTest
from support import CHECK_FAILED

SERVICE = """
    @conclave.message
    class Call:
        number: int

    class Mine(Base):
        takes: conclave.Duration = conclave.option(0.0, "processing time of a call")

        def on_start(self):
            self.answered = 0

        def on_request(self, number, payload_bytes):
            for server in self.group("server"):
                self.send(server, Call(number))

        def on_message(self, sender, call):
            if self.id not in self.group("server"):
                return self.note(call.number, round(self.now, 1))
            self.spend(self.takes)
            self.answered += 1
            self.send(sender, Call(self.answered))
"""
SCENARIO = """\
seed: 1
python: [mine.py]
platform: { star: { hosts: 3, latency: 1us } }
agents:
  - { group: server, count: 1, stack: [mine], hosts: [host-0] }
  - { group: user, count: 1, stack: [mine], hosts: [host-1], workload: { requests: 4, every: 1s, start: 1s } }
stop_at: 100s
"""


def stop(behaviour, **options):
    keys = {"behaviour": behaviour, "agents": "server", **options}
    return "{" + ", ".join(f"{key}: {value}" for key, value in keys.items()) + "}"


class Stops(PythonTest):
    def setUp(self):
        super().setUp()
        self.define(SERVICE, scenario=SCENARIO)

    def answers(self, *faults, takes="0s", settings=()):
        """Each is the server's count of calls and the time. Both orders of the faults must give them."""
        arguments = [word for setting in (f"agents.server.mine.takes={takes}", *settings) for word in ("--set", setting)]
        said = self.notes(*arguments, "--set", f"faults=[{', '.join(faults)}]")
        if len(faults) > 1:
            self.assertEqual(said, self.notes(*arguments, "--set", f"faults=[{', '.join(reversed(faults))}]"))
        return said

    def reported(self):
        return [(line["record"]["what"], line["t"] / 1e9) for line in self.emitted("fault_injected")]

    def test_a_crash_abandons_the_step_and_empties_the_inbox(self):
        self.assertEqual([], self.answers(stop("crash", at="5s"), takes="60s"))
        self.assertEqual([("crashed", 5)], self.reported())
        restart = stop("crash_recover", at="3500ms", lasts="1ms")
        self.assertEqual(["2 14.0"], self.answers(restart, takes="10s"))
        self.assertEqual(["2 14.0"], self.answers(takes="10s", settings=["outages=[{host: host-0, at: 3500ms, lasts: 1ms}]"]))

    def test_a_pause_holds_the_step(self):
        pauses = stop("pause", at="2s", until="10s"), stop("pause", at="8s", until="22s")
        self.assertEqual(["1 23.0", "2 25.0", "3 27.0", "4 29.0"], self.answers(*pauses, takes="2s"))

    def test_a_stopped_process_frees_its_core(self):
        shared = ["processors=shared", "agents.server.count=2"]
        for fault in (stop("crash", agents='"server[0]"', at="1100ms"), stop("pause", agents='"server[0]"', at="0s", until="200s")):
            self.assertEqual(["2 2.8", "3 3.8", "4 4.8"], self.answers(fault, takes="800ms", settings=shared)[1:])

    def test_a_permanent_crash_is_final(self):
        restart = stop("crash_recover", at="2500ms", lasts="1s", state="lost")
        for crash in (stop("crash", when="{nth: 2}"), stop("crash", at="1500ms")):
            self.assertEqual(["1 1.0"], self.answers(crash, restart, settings=["expect.warnings=[idle_behaviour]"]))
        self.assertIn("`behaviour: crash_recover` of server never triggered", " ".join(
            self.simulate("--set", f"faults=[{stop('crash', at='1500ms')}, {restart}]", code=CHECK_FAILED)["warnings"]))

    def test_a_trigger_outlives_a_restart(self):
        restart = stop("crash_recover", at="1500ms", lasts="1ms", state="lost")
        self.assertEqual(["1 1.0", "1 2.0"], self.answers(stop("crash", when="{nth: 3}"), restart))
        self.assertEqual(["1 1.0", "1 2.0", "3 4.0"], self.answers(stop("withhold", when="{nth: 3}"), restart))

    def test_overlapping_stops_restart_once_with_the_least_state(self):
        stops = stop("crash_recover", at="1500ms", until="3500ms"), stop("process_kill", at="2s", until="2500ms")
        self.assertEqual(["1 1.0", "1 4.0"], self.answers(*stops))
        self.assertEqual([("crashed", 1.5), ("kept down", 2), ("recovered, state lost", 3.5)], self.reported())

    def test_a_crash_during_a_pause_loses_what_waited(self):
        stops = stop("pause", at="1500ms", until="12s"), stop("crash_recover", at="2500ms", until="3500ms", state="lost")
        self.assertEqual(["1 1.0", "1 12.0"], self.answers(*stops))

    def test_a_restart_loses_the_messages_that_wait(self):
        self.write("queue.yaml", """
            seed: 1
            platform: { star: { hosts: 2 } }
            agents:
              - { group: producer, count: 1, stack: [traffic], traffic: { to: consumer, burst: 50 }, workload: { requests: 1 } }
              - { group: consumer, count: 1, stack: [traffic], traffic: { to: producer }, handling: 100ms }
            faults: [{ behaviour: crash_recover, agents: consumer, at: 1050ms, lasts: 20ms, state: lost }]
            stop_at: 20s
            checks: [{ conservation: { complete: true } }]
            """)
        self.assertEqual(10, self.run_json("queue.yaml", code=CHECK_FAILED)["work"]["messages"]["completed"])


class Range(PythonTest):
    def run_with_track(self, track, action, *settings):
        """The link carries 1 MB in 10 s, and the range is 100."""
        self.write("track.csv", "agent,time,x,y\n" + "".join(f"robot,{time},{x},0\n" for time, x in track))
        self.define(f"""
            @conclave.message
            class Data:
                content: bytes

            class Mine(Base):
                async def main(self):
                    for _ in range(3 if self.id == 0 else 0):
                        {action}

                def on_message(self, sender, data):
                    self.note(round(self.now))
            """.replace("class Mine(Base)", '@conclave.protocol("mine", uses_host=True)\n            class Own(Base)'), scenario="""
            seed: 1
            python: [mine.py]
            platform: { star: { hosts: 2, bandwidth: 800kbps } }
            network: { range: { within: 100 } }
            agents:
              - { group: base, count: 1, stack: [mine], places: { at: [[0, 0]] } }
              - { group: robot, count: 1, stack: [mine], places: { file: track.csv } }
            stop_at: 100s
            """)
        result = self.simulate(*(word for setting in settings for word in ("--set", setting)))
        return result, [line["record"]["text"] for line in self.emitted("noted")]

    def test_it_applies_while_a_message_leaves(self):
        send = "self.send(1, Data(bytes(10**6)))"
        for track, arrivals in (([(0, 0), (30, 200)], ["10"]), ([(0, 200), (30, 0)], ["30"]),
                                ([(0, 0), (12, 0), (15, 101), (18, 0)], ["10", "30"])):
            self.assertEqual(arrivals, self.run_with_track(track, send)[1])

    def test_it_applies_while_a_transfer_leaves(self):
        transfer = 'self.transfer("bulk", 1, 10**6, Data(b"")); await asyncio.sleep(11)'
        self.assertEqual(["10"], self.run_with_track([(0, 0), (30, 200)], transfer)[1])

    def test_an_interrupted_transfer_has_used_its_links(self):
        transfer = 'self.transfer("bulk", 1, 10**6, Data(b"")); return'
        for setting in ("faults=[{behaviour: crash, agents: robot, at: 3500ms}]", "outages=[{link: host-1.link, at: 3500ms}]"):
            result, arrivals = self.run_with_track([(0, 0), (1, 0)], transfer, setting)
            self.assertEqual([], arrivals)
            self.assertGreater(max(host["sending"] for host in result["metrics"]["hosts"]), 0.99)


if __name__ == "__main__":
    unittest.main()
