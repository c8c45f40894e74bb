"""Computations and transfers end with their process, wait during a pause, and can be cancelled."""

import json
import random
import unittest

from python_support import PythonTest
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK

WORKERS = '''
@conclave.message
class Data:
    number: int


@conclave.protocol("worker", uses_host=True, persists=True)
class Worker(Base):
    """computes for one second for each byte of a request"""

    def on_request(self, number, payload_bytes):
        self.compute(number, payload_bytes * 1e9)

    def on_work(self, key, completed):
        self.note(key, completed)


@conclave.protocol("uploader", uses_host=True)
class Uploader(Worker):
    def on_request(self, number, payload_bytes):
        self.transfer(number, 1, 100_000_000, Data(number))

    @conclave.on(Data)
    def data(self, sender, message):
        self.note("arrived")


@conclave.protocol("impatient", uses_host=True)
class Impatient(Uploader):
    async def on_request(self, number, payload_bytes):
        self.transfer("upload", 1, 100_000_000, Data(number))
        try:
            await asyncio.wait_for(self.work(100e9), 5)
        except asyncio.TimeoutError:
            self.cancel_work("upload")
            self.compute("job", 100e9)
            self.cancel_work("job")
            self.compute("job", 10e9)


@conclave.protocol("answering", uses_host=True)
class Answering(Worker):
    def on_start(self):
        self.set_timer(0, 10) if self.id == 1 else None

    def on_timer(self, key):
        self.send(0, Data(0))

    @conclave.on(Data)
    def data(self, sender, message):
        self.note("heard")
'''
PUNCTUAL = '''

@conclave.checker("punctual")
class Punctual(conclave.Checker):
    @conclave.on(Noted)
    def noted(self, agent, event):
        self.require(self.now < 149, "late")
'''
RESTART = {"behaviour": "crash_recover", "agents": "a", "at": "5s", "lasts": "2s"}
STOPS = [RESTART, {**RESTART, "state": "lost"}, {**RESTART, "state": "disk"}, {**RESTART, "behaviour": "power_failure"},
         {**RESTART, "behaviour": "process_kill"},
         {"behaviour": "churn", "agents": "a", "up": {"mean": "5s", "distribution": "fixed"}, "until": "7s",
          "down": {"mean": "2s", "distribution": "fixed"}}]
PAUSE = {"behaviour": "pause", "agents": "a", "at": "5s", "lasts": "50s"}


def group(name, stack, requests=0, count=1, **keys):
    workload = {"workload": {"requests": requests, "every": "20s", "payload": "100B"}} if requests else {}
    return {"group": name, "count": count, "stack": stack.split(), **workload, **keys}


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def shared_ends(jobs, cores):
    """Processor sharing. A job is its work, the start of its stop, and the end of that stop or None."""
    left, ends, now = {i: job[0] for i, job in enumerate(jobs)}, {}, 0
    while any(jobs[i][2] or now < jobs[i][1] for i in left):
        running = [i for i in left if not jobs[i][1] <= now < (jobs[i][2] or 1e9)]
        rate = min(1, cores / max(1, len(running)))
        step = min([left[i] / rate for i in running] + [at - now for job in jobs for at in job[1:] if at and at > now])
        now = round(now + step, 9)
        for i in running:
            left[i] -= step * rate
            if left[i] < 1e-7:
                ends[i] = now
                del left[i]
    return ends


class StoppedWorkTest(PythonTest):
    def prepare(self, groups, faults=(), cores=1, code=WORKERS, **sections):
        self.define(code, scenario=json.dumps({
            "seed": 1, "python": ["mine.py"], "agents": groups, "faults": list(faults), "stop_at": "400s",
            "platform": {"star": {"hosts": 9, "latency": "1ms", "bandwidth": "8Mbps", "cores": cores}}, **sections}))

    def timed_notes(self, *arguments, **sections):
        self.prepare(*arguments, **sections)
        self.report = self.simulate()
        return [(round(line["t"] / 1e9, 1), line["record"]["text"]) for line in self.emitted("noted")]

    def computing(self):
        return {each["host"]: each["computing_ns"] / 1e9 for each in self.report["metrics"]["hosts"]}

    def test_every_stop_frees_the_processor(self):
        outage = {"outages": [{"host": "host-0", "at": "5s", "until": "7s"}]}
        for faults, sections in [([stop], {}) for stop in STOPS] + [([], outage)]:
            with self.subTest(faults):
                self.assertEqual([(120, "2 True")], self.timed_notes([group("a", "worker", 2, disk={})], faults, **sections))
                self.assertAlmostEqual(105, self.computing()["host-0"], 3)

    def test_a_neighbour_gets_the_whole_processor(self):
        groups = [group("a", "worker", 1, 2, hosts=["host-0"])]
        self.assertEqual([(105, "1 True")], self.timed_notes(groups, [crash("a[0]", "10s")]))

    def test_a_pause_suspends_and_a_crash_during_it_ends(self):
        self.assertEqual([(150, "1 True")], self.timed_notes([group("a", "worker", 1)], [PAUSE]))
        self.assertEqual([], self.timed_notes([group("a", "worker", 1)], [PAUSE, {**RESTART, "at": "10s"}]))
        self.assertAlmostEqual(5, self.computing()["host-0"], 3)

    def test_a_search_suspends_too(self):
        for lasts, code in (("50s", CHECK_FAILED), ("20s", OK)):
            groups = [group("a", "answering", 1), group("b", "answering", count=2)]
            self.prepare(groups, [{**PAUSE, "lasts": lasts}], code=WORKERS + PUNCTUAL, checks=["punctual"])
            self.expect(code, self.conclave("explore", "mine.yaml", "--schedules", "1"))

    def test_twins_crash_together(self):
        faults = [{"behaviour": "crash", "agents": "a[0]", "after": {"kinds": ["noted"]}},
                  {"behaviour": "twins", "agents": "a[0]"}]
        for listed in (faults, faults[::-1]):
            notes = self.timed_notes([group("a", "answering", 1, 3)], listed, expect={"warnings": ["idle_behaviour"]})
            self.assertEqual([(10, "heard"), (100, "1 True"), (100, "1 True")], notes)

    def test_a_transfer_needs_both_processes(self):
        groups = [group("a", "uploader", 2), group("b", "uploader")]
        second = [(120, "2 True"), (120, "arrived")]
        self.assertEqual(second, self.timed_notes(groups, [RESTART]))
        self.assertEqual(1, self.report["metrics"]["messages_dropped_by_reason"]["host_off"])
        self.assertEqual([(5, "1 False"), *second], self.timed_notes(groups, [{**RESTART, "agents": "b"}]))
        self.assertEqual([(5, "1 False"), (20, "2 False")], self.timed_notes(groups, [crash("b", "5s")]))
        events = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        self.assertEqual([[0], [0]], [event.get("faults") for event in events if event["event"] == "dropped"])

    def test_a_protocol_cancels_its_work(self):
        notes = self.timed_notes([group("a", "impatient", 1), group("b", "uploader")])
        self.assertEqual([(5, "job False"), (5, "upload False"), (15, "job True")], sorted(notes))

    def test_queued_messages_are_a_choice(self):
        load = {"requests": 100, "every": "1ms", "payload": "1MB"}
        groups = [group("a", "traffic", traffic={"to": "b"}, workload=load), group("b", "traffic")]
        for network, left, buffered in (({}, 5, 100), ({"transport": "tcp"}, 5, 9), ({"transport": "tcp", "queue": "fair"}, 5, 9),
                                        ({"model": "flow"}, 0, 100)):
            for option, arrived in (({"queued": "sent"}, buffered), ({}, left)):
                with self.subTest(network=network, option=option):
                    self.prepare(groups, [{**crash("a", "5500ms"), **option}], network=network, python=[])
                    report = self.simulate(code=OK if arrived else CHECK_FAILED)
                    metrics = report["metrics"]
                    self.assertEqual((arrived, 100 - arrived), (metrics["messages_delivered"], metrics["messages_dropped"]))

    def test_a_restarted_bidder_is_as_fast_as_the_others(self):
        buyer = group("buyer", "auctioneer", 4, auctioneer={"bidders": "a", "tasks": [{"operations": "100Gf", "due": "1h"}]})
        self.timed_notes([group("a", "bidder", count=8), buyer], [RESTART], python=[])
        ends = {line["record"]["task"]: round(line["t"] / 1e9) for line in self.emitted("task_closed")}
        self.assertEqual([120, 140, 160], [ends[task] for task in (2, 3, 4)])

    @in_both_sizes
    def test_shared_hosts_follow_processor_sharing(self):
        for seed in range(count(2, 6)):
            draw = random.Random(seed)
            cores, starts = draw.choice([1, 2, 4]), [draw.randint(1, 90) + 0.37 for _ in range(6)]
            jobs = [(draw.randint(5, 50), at, draw.choice([None, at + 9, at + 40])) for at in starts]
            groups = [group(f"g{i}", "worker", hosts=["host-0"], workload={"requests": 1, "payload": f"{job[0]}B"})
                      for i, job in enumerate(jobs)]
            faults = [{**crash(f"g{i}", f"{at:.2f}s"), **({"behaviour": "pause", "until": f"{until:.2f}s"} if until else {})}
                      for i, (_, at, until) in enumerate(jobs)]
            # A drawn stop can begin after its job has ended.
            self.timed_notes(groups, faults, cores, expect={"warnings": ["optional idle_behaviour"]})
            ends, expected = {line["agent"]: line["t"] / 1e9 for line in self.emitted("noted")}, shared_ends(jobs, cores)
            self.assertEqual(sorted(expected), sorted(ends), seed)
            for agent, end in expected.items():
                self.assertAlmostEqual(end, ends[agent], 5, seed)

    @in_both_sizes
    def test_no_host_computes_while_its_agent_is_down_or_paused(self):
        """A run that ends just after the stop begins must have computed as much as one that ends just before it is over."""
        owner = group("owner", "job_owner", 1, job_owner={"members": "a", "job": {"tasks": 4, "work": "100Gf"}})
        buyer = group("buyer", "auctioneer", 3, auctioneer={"bidders": "a", "tasks": [{"operations": "100Gf", "due": "1h"}]})
        sellers = group("member", "auctioned hierarchy_member", count=2, auctioned={"auctioneer": {"bidders": "a"}})
        clock = group("clock", "traffic", count=2, workload={"requests": 99, "every": "1s"})
        systems = ([group("a", "worker", 3, 3)], [group("a", "bidder", count=3), buyer],
                   [group("a", "hierarchy_member", count=3), owner],
                   [group("a", "bidder", count=3), sellers, {**owner, "job_owner": {"job": owner["job_owner"]["job"]}}])
        for seed in count((1, 3, 6, 8), range(12)):
            draw = random.Random(seed)
            at, lasts = draw.randint(3, 30), draw.randint(5, 40)
            kind = [{}, {"state": "lost"}, {"behaviour": "pause"}][seed // 4]
            fault, used = {**RESTART, "at": f"{at}.4s", "lasts": f"{lasts}s", **kind}, []
            for end in (at + 1, at + lasts):
                self.timed_notes([*systems[seed % 4], clock], [fault], stop_at=f"{end}s", python=[] if seed % 4 else ["mine.py"],
                                 promised_checks=False)  # The run ends before its work can.
                used.append(sum(self.computing().values()))
            self.assertGreater(used[0], 1, seed)
            self.assertAlmostEqual(*used, 3, seed)


if __name__ == "__main__":
    unittest.main()
