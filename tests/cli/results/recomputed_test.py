"""Every count, rate, percentile and sum equals the one recomputed from the trace: in every family, with faults, and in runs
that are longer than every list."""

import collections
import csv
import io
import json
import os
import re
import statistics
import sys
import unittest

import trace_recount as recount
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest, work_counts

os.environ["CONCLAVE_PYTHON"] = sys.executable

AUXILIARY = {"tasks", "bundles", "gossip_receipts", "suspicions"}
UNDECLARED = {"tasks", "bundles", "suspicions", "detections", "operations"}  # no workload offers them
LONG_LISTS = {"lists": "long"}
JITTER = {"link": "jitter", "mean": "1ms", "distribution": "exponential"}
SHOP = """\
import conclave


@conclave.message
class Order:
    number: int


@conclave.protocol("shop")
class Shop(conclave.Agent):
    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        self.send(2, Order(number))

    @conclave.on(Order)
    def ship(self, customer, order):
        self.emit(conclave.WorkUnitEnded(kind="orders", number=order.number, owner=customer, failed=order.number % 7 == 0))
"""


def group(name, count, *stack, **options):
    return {"group": name, "count": count, "stack": list(stack), **options}


def load(requests, every, **rest):
    return {"requests": requests, "every": every, **rest}


def scenario(agents, stop_at, faults, **rest):
    return {"seed": 3, "platform": {"star": {"hosts": sum(one["count"] for one in agents), "latency": "1ms"}},
            "crypto": {"signatures": "modelled"}, "agents": agents, "faults": faults, "stop_at": stop_at,
            "over_time": {"every": "700ms", "after": "300ms"}, **rest}


def crash(agents, at, until=None, **rest):
    return {"behaviour": "crash_recover" if until else "crash", "agents": agents, "at": at, **({"until": until} if until else {}),
            **rest}


def shown(time_ns):
    """A duration as the console rounds it."""
    unit, size = next(pair for pair in (("s", 1e9), ("ms", 1e6), ("us", 1e3), ("ns", 1)) if time_ns >= pair[1])
    return f"{time_ns / size:.4g} {unit}"


class Recomputed(CliTest):
    def compare(self, content, *kinds, code=OK):
        """Runs the scenario and compares all that it says of its work. Returns the units by kind."""
        self.write("s.yaml", json.dumps(content))
        finished = self.expect(code, self.conclave("run", "s.yaml", "--trace", "--verbose", "--out", "out"))
        self.console = finished.stdout
        self.results = {part: json.loads((self.folder / f"out/{part}.json").read_text())
                        for part in ("verdict", "outcome", "over_time", "metrics")}
        self.outcome, self.trace = self.results["outcome"], recount.Trace(self.folder / "out/trace.jsonl", content)
        self.assertEqual(set(kinds), set(self.results["over_time"]))
        self.assertEqual(set(kinds) - AUXILIARY, set(self.results["verdict"]["work"]))
        self.assertEqual(self.trace.events["delivered"], self.results["metrics"]["messages_delivered"])
        self.assertEqual(self.trace.events["dropped"], self.results["metrics"]["messages_dropped"])
        self.assertLessEqual(max(map(len, finished.printed.splitlines())), 120, finished.printed)
        units = {kind: getattr(recount, kind)(self.trace) for kind in kinds}
        for kind in kinds:
            self.compare_rows(kind, units[kind])
            self.compare_series(kind, units[kind])
            if kind not in AUXILIARY:
                self.compare_totals(kind, units[kind])
        return units

    def compare_rows(self, kind, units):
        found = collections.Counter()
        for row in csv.DictReader(io.StringIO((self.folder / "out/work_units.csv").read_text())):
            offered, started, ended, latency = (int(row[f"{name}_ns"]) if row[f"{name}_ns"] else None
                                                for name in ("offered", "started", "ended", "latency"))
            self.assertEqual(ended - offered if row["state"] == "completed" else None, latency)
            if row["kind"] == kind:
                found[recount.Unit(offered, started, ended, row["state"])] += int(row["count"])
        expected = collections.Counter(unit._replace(number=0) for unit in units)
        self.assertEqual(([], []), (list(expected - found)[:3], list(found - expected)[:3]), kind)

    def period(self, kind, units, after=0):
        return recount.period(units, self.trace.end, None if kind in UNDECLARED else recount.declared(self.trace), after)

    def compare_totals(self, kind, units):
        states = collections.Counter(unit.state for unit in units)
        counts = {"offered": len(units), **{state: states[state] for state in ("completed", "failed", "open")}}
        self.assertEqual(work_counts(**counts), self.results["verdict"]["work"][kind])
        row = re.search(rf"\n    {kind.replace('_', ' ')} +(\d+) of (\d+).*((?:\n {{8}}.*)*)", self.console)
        others = {name: int(count) for count, name in re.findall(r"(\d+) (failed|open|cancelled|expired|refused)", row[3])}
        self.assertEqual(counts, {**dict.fromkeys(counts, 0), "completed": int(row[1]), "offered": int(row[2]), **others})
        timing = self.results["verdict"]["work_timing"][kind]
        start, stop = self.period(kind, units)
        self.assertEqual((start, stop), (timing["from_ns"], timing["until_ns"]))
        completed = sum(unit.state == "completed" and unit.ended <= stop for unit in units)
        self.assertEqual(completed, timing["completed_in_period"])
        self.assertAlmostEqual(completed * 1e9 / (stop - start), timing["completed_per_s"])
        self.assertEqual(recount.times(units), timing["latency_ns"])
        self.assertEqual(recount.times(units, until="started"), timing["wait_ns"])
        self.assertEqual(recount.times(units, since="started"), timing["service_ns"])
        self.assertEqual(timing | recount.service_gaps(units, self.trace.end), timing)

    def compare_series(self, kind, units):
        series = self.results["over_time"][kind]
        every, after = (recount.nanoseconds(self.trace.scenario["over_time"][key]) for key in ("every", "after"))
        start, stop = self.period(kind, units, after)
        self.assertEqual((start, stop), (series["from_ns"], series["until_ns"]))
        expected = recount.interval(units, start, stop, after, True, True)
        self.assertEqual(*([totals[key] for key in ("begun", "done", "failed")] for totals in (expected, series)))
        self.assertEqual(recount.times(unit for unit in units if unit.offered >= after), series["latency_ns"])
        if kind not in AUXILIARY:
            self.assertEqual(series | recount.service_gaps(units, self.trace.end, after), series)
        self.assertAlmostEqual(expected["open"], series["open"])
        self.assertAlmostEqual(expected["done"] * 1e9 / (stop - start), series["done_per_s"])
        stop = max(stop, recount.active_until(units, self.trace.end))
        borders = [*range(after, stop, every), stop]
        if all(unit.state != "open" for unit in units):
            stop = borders[-1] = borders[-2] + every  # the last step of finished work has its full length
        self.assertEqual(len(borders) - 1, len(series["steps"]))
        for step, since, until in zip(series["steps"], borders, borders[1:]):
            expected = recount.interval(units, since, until, after, since == after, until == stop)
            for key in ("begun", "done", "failed"):
                self.assertAlmostEqual(expected[key] * 1e9 / (until - since), step[f"{key}_per_s"], msg=(key, step))
            self.assertAlmostEqual(expected["open"], step["open"])
            self.assertEqual((expected["latency"]["mean"], expected["latency"]["max"]),
                             (step["latency_ns"], step["latency_max_ns"]))

    def assert_latency_shown(self, units):
        latency = recount.times(units)
        self.assertRegex(self.console, "/s +" + " +".join(re.escape(shown(latency[key])) for key in ("mean", "p50", "p99", "max")))

    def assert_swept(self, expected):
        """The metrics of a sweep of the last scenario, by their paths."""
        names = {f"m{number}": path for number, path in enumerate(expected)}
        self.write("sweep.yaml", json.dumps({"scenario": "s.yaml", "seed": 3, "metrics": names}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        row = json.loads(self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format", "jsonl")).stdout)
        for name, path in names.items():
            self.assertAlmostEqual(expected[path], row["metrics"][name]["value"], places=5, msg=path)

    def test_consensus(self):
        agents = [group("replica", 3, "raft"),
                  group("client", 3, "consensus_client", consensus_client={"outstanding": 4}, workload=load(500, "10ms"))]
        faults = [JITTER, crash("replica[leader]", "1001ms", "2s"), crash("client[1]", "3003ms", "3305ms", state="lost"),
                  crash("replica", "4900ms")]
        content = scenario(agents, "6s", faults, outages=[{"host": "host-5", "at": "4501ms"}])
        units = self.compare(content, "requests", code=CHECK_FAILED)["requests"]
        self.assertEqual({"completed", "failed", "open"}, {unit.state for unit in units})
        outcome = self.outcome["consensus"]
        self.assertEqual(recount.times(units), outcome["request_latency_ns"])
        self.assertEqual(recount.times(units, until="started"), outcome["client_wait_ns"])
        last = max(unit.ended for unit in units if unit.state == "completed")
        self.assertEqual(recount.times(unit for unit in units if (unit.ended or 0) > last // 2),
                         outcome["requests_settled"]["latency_ns"])
        self.assert_latency_shown(units)

        decided = self.trace.first("decided", lambda _, record: record["sequence"])
        issued = self.trace.first("request_issued", lambda _, record: record["digest"])
        begun = self.trace.first("proposed", lambda _, record: record["sequence"])
        asked = collections.defaultdict(list)
        for _, _, record in self.trace.records["executed"]:
            asked[record["sequence"]].append(issued[record["request_digest"]])
        slots = [time - min(asked.get(slot, [begun[slot]])) for slot, time in decided.items()]
        self.assertEqual(recount.figures(slots), outcome["round_latency_ns"])
        self.assertEqual({"rounds": {"listed": 100, "total": len(begun)}}, outcome["shortened"])
        self.assertIn(f"{len(decided)} of {len(begun)} slots decided", self.console)
        self.assert_swept({f"{name}(outcome.consensus.rounds[].latency_ns)": value for name, value in {
            "count": len(slots), "sum": sum(slots), "mean": statistics.mean(slots), "median": statistics.median(slots),
            "p50": statistics.median(slots), "p99": recount.figures(slots)["p99"], "max": max(slots)}.items()})

    def test_random_arrivals(self):
        agents = [group("replica", 4, "pbft"), group("client", 2, "consensus_client",
                                                     workload=load(50, "20ms", arrivals="poisson"))]
        self.compare(scenario(agents, "5s", [JITTER, crash("client[0]", "601ms")]), "requests")

    def test_many_open_requests(self):
        agents = [group("replica", 4, "pbft"),
                  group("client", 1, "consensus_client", consensus_client={"outstanding": 2000, "retry": "1min"},
                        workload=load(1100, "1ms"))]
        content = scenario(agents, "2s", [{"link": "loss", "senders": "client"}], results=LONG_LISTS)
        self.compare(content, "requests", code=CHECK_FAILED)
        self.assertEqual({"listed": 1000, "total": 1100}, self.outcome["consensus"]["shortened"]["requests_open"])
        self.assert_swept({"sum(outcome.consensus.requests_open[].request)": 1100 * 1101 / 2})

    def test_many_failures(self):
        churn = {"behaviour": "churn", "agents": "member", "up": "5ms", "down": "5ms"}
        content = scenario([group("member", 20, "swim")], "5500ms", [churn], results=LONG_LISTS)
        outcome = self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", "out")["outcome"]
        faults = recount.Trace(self.folder / "out/trace.jsonl", content).records["fault_injected"]
        times = [time for time, _, fault in faults if fault["what"] == "crashed"]
        self.assertEqual({"detections": {"listed": 10_000, "total": len(times)}}, outcome["membership"]["shortened"])
        self.assert_swept({"sum(outcome.membership.detections[].down_at_ns)": sum(times)})

    def test_expect_reads_whole_lists(self):
        content = scenario([group("peer", 40, "flood", "gossip_peer", gossip_peer={"messages": 1})], "1s", [])
        for total, code in ((32, CHECK_FAILED), (40, OK)):
            self.write("s.yaml", json.dumps({**content, "expect": {"values": {"sum(metrics.hosts[].agents)": total}}}))
            self.expect(code, self.conclave("test", "s.yaml"))

    def test_broadcasts(self):
        faults = [JITTER, {"link": "slow", "by": "100ms", "receivers": "member[1]"}, crash("member[3]", "605ms")]
        units = self.compare(scenario([group("member", 4, "bracha", workload=load(25, "50ms"))], "3s", faults),
                             "broadcasts")["broadcasts"]
        latency, outcome = recount.times(units), self.outcome["broadcast"]
        self.assertEqual((latency["p50"], latency["max"]), (outcome["latency_median_ns"], outcome["latency_worst_ns"]))
        self.assert_latency_shown(units)

    def compare_auctions(self, content):
        units = self.compare(content, "auctioned_tasks")["auctioned_tasks"]
        outcome, states = self.outcome["auction"], collections.Counter(unit.state for unit in units)
        called = {task["number"] for _, _, call in self.trace.records["auction_opened"] for task in call["tasks"]}
        given_up = sum(not closed["done"] for _, _, closed in self.trace.records["task_closed"])
        self.assertEqual((len(called), states["completed"], given_up, len(called) - states["completed"] - given_up),
                         tuple(outcome[key] for key in ("tasks", "done", "failed", "open")))
        costs = {(agent, bid["task"]): bid["cost"] for _, agent, bid in self.trace.records["bid_placed"]}
        earned = collections.Counter()
        for _, _, payment in self.trace.records["bidder_paid"]:
            earned[self.trace.name(payment["bidder"])] += payment["amount"]
        paid = sum(earned.values()) / 1e6
        for _, agent, left in self.trace.records["task_left"]:
            if left["executed"]:
                earned[self.trace.name(agent)] -= costs[agent, left["task"]]
        self.assertEqual({bidder: amount / 1e6 for bidder, amount in earned.items()}, outcome["earned"])
        self.assertEqual(paid, outcome["paid"])
        return paid

    def test_many_auctions(self):
        agents = [group("auctioneer", 1, "auctioneer", auctioneer={"bid_window": "20ms", "tasks": [{"operations": "1Mf"}]},
                        workload=load(1100, "50ms")), group("bidder", 2, "bidder")]
        paid = self.compare_auctions(scenario(agents, "58s", [crash("auctioneer", "2005ms", "2305ms", state="lost"),
                                                              crash("bidder[1]", "50s")], results=LONG_LISTS))
        auctions = len(self.trace.records["auction_opened"])
        self.assertEqual({"listed": 1000, "total": auctions}, self.outcome["auction"]["shortened"]["auctions"])
        self.assert_swept({"sum(outcome.auction.auctions[].tasks[].paid)": paid, "count(outcome.auction.auctions[])": auctions})

        self.assertIn("--tables", self.expect(USAGE, self.conclave("table", "out", "outcome.auction.auctions")).stderr)
        self.expect(OK, self.conclave("run", "s.yaml", "--no-trace", "--tables", "--out", "all"))
        self.assertEqual((self.folder / "out/work_units.csv").read_text(), (self.folder / "all/work_units.csv").read_text())
        text = self.expect(OK, self.conclave("table", "all", "outcome.auction.auctions[].tasks")).stdout
        rows = list(csv.DictReader(io.StringIO(text)))
        self.assertEqual(auctions, len({row["auctions.auction_id"] for row in rows}))
        self.assertAlmostEqual(paid, sum(float(row["paid"] or 0) for row in rows), places=5)

    def test_many_bidders(self):
        members = [{"cost": 10 + rank / 2} for rank in range(60)]
        agents = [group("auctioneer", 1, "auctioneer", auctioneer={"mechanism": "vcg", "lot": 55}, workload=load(1, "1s")),
                  group("bidder", 60, "bidder", bidder={"members": members})]
        content = scenario(agents, "5s", [JITTER])
        result = self.run_json(self.write("s.yaml", json.dumps(content)), "--out", "out")
        trace, outcome = recount.Trace(self.folder / "out/trace.jsonl", content), result["outcome"]["auction"]
        prices = [bid["price"] / 1e6 for _, _, bid in trace.records["bid_scored"]]
        self.assertEqual(55, len(outcome["earned"]))
        self.assertAlmostEqual(outcome["paid"] - outcome["cost"], sum(outcome["earned"].values()))
        self.assertEqual(len(prices), outcome["auctions"][0]["shortened"]["bids"]["total"])
        self.assertEqual({"hosts": {"listed": 32, "total": 61}}, result["metrics"]["shortened"])
        self.assert_swept({"sum(outcome.auction.auctions[].bids[].price)": sum(prices), "sum(metrics.hosts[].agents)": 61})

    def test_bundles(self):
        agents = [group("robot", 4, "cbba", cbba={"tasks": 8, "capacity": 2, "operations": "3Gf"})]
        content = scenario(agents, "9s", [crash("robot[2]", "4s")], over_time={"every": "1s", "after": "0s"})
        units = self.compare(content, "bundle_tasks", "bundles")["bundle_tasks"]
        self.assertEqual((7, 7), (sum(unit.state == "completed" for unit in units), self.outcome["bundles"]["done"]))

    def test_jobs(self):
        agents = [group("member", 9, "hierarchy_member", hierarchy_member={"structure": "flat"}),
                  group("owner", 1, "job_owner", job_owner={"job": {"tasks": 8, "work": "500Mf"}}, workload=load(6, "2s"))]
        content = scenario(agents, "14s", [crash("member[5..7]", "400ms"), crash("owner", "5900ms", "6100ms")])
        units = self.compare(content, "jobs", "job_tasks", "tasks")
        self.assertEqual((1, 8), tuple(sum(unit.state == "failed" for unit in units[kind]) for kind in ("jobs", "job_tasks")))
        self.assertGreaterEqual(sum(unit.state == "failed" for unit in units["tasks"]), 3)
        self.assert_latency_shown(units["jobs"])

    def test_failed_jobs_are_failed_everywhere(self):
        member = {"fallback": "report", "roles": [{"skill": "a"}, {"skill": "b", "needs": 100, "least": 100}],
                  "profiles": [{"first": 0, "count": 5, "abilities": [80, 80, 10]}]}
        agents = [group("member", 5, "hierarchy_member", hierarchy_member=member),
                  group("owner", 1, "job_owner", job_owner={"job": {"tasks": 8, "kinds": 2}}, workload=load(3, "1s"))]
        units = self.compare(scenario(agents, "5s", []), "jobs", "job_tasks", "tasks")
        self.assertEqual(["failed"] * 3, [unit.state for unit in units["jobs"]])

    def test_all_members_are_listed(self):
        agents = [group("member", 210, "hierarchy_member"), group("owner", 1, "job_owner", workload=load(1, "1s"))]
        outcome = self.run_json(self.write("s.yaml", json.dumps(scenario(agents, "500ms", []))),
                                "--no-trace")["outcome"]["hierarchy"]
        self.assertEqual((210, 210), (len(outcome["profiles"]), len({each["agent"] for each in outcome["assignments"]})))

    def test_messages(self):
        layer = {"at_least_once": {"attempts": 2, "confirm": True}}
        agents = [group("source", 2, "at_least_once", "traffic", traffic={"to": "sink"}, workload=load(200, "10ms"), **layer),
                  group("sink", 1, "at_least_once", "traffic", **layer)]
        faults = [JITTER, {"link": "loss", "probability": "30%"}, crash("source[1]", "1505ms"),
                  {"behaviour": "slow", "agents": "source[0]", "by": "15ms", "from": "500ms", "until": "700ms"}]
        units = self.compare(scenario(agents, "8s", faults), "messages")["messages"]
        self.assertGreater(recount.times(units, until="started")["max"], 20e6)
        expected, outcome = recount.times(units), self.outcome["delivery"]
        self.assertEqual([expected[key] for key in ("p50", "p90", "p99", "max")],
                         [outcome["latency_ns"][key] for key in ("median", "p90", "p99", "worst")])
        self.assertGreater(outcome["given_up_but_delivered"], 0)
        self.assertEqual((expected["count"], len(self.trace.records["retransmitted"])),
                         (outcome["delivered"], outcome["retransmissions"]))
        self.assert_latency_shown(units)

    def test_gossip(self):
        agents = [group("peer", 3, "flood", "gossip_peer", workload=load(360, "20ms"))]
        content = scenario(agents, "9s", [{"link": "slow", "by": "2ms", "senders": "peer[0]"}, crash("peer[2]", "6510ms")])
        units = self.compare(content, "gossip_messages", "gossip_receipts")
        expected, outcome = recount.times(units["gossip_receipts"]), self.outcome["gossip"]
        self.assertEqual([expected[key] for key in ("count", "min", "mean", "p50", "p95", "p99", "max")],
                         list(outcome["latency_ns"].values()))
        self.assertEqual({"listed": 100, "total": len(self.trace.records["gossip_published"])}, outcome["shortened"]["by_message"])
        self.assert_swept({"sum(outcome.gossip.by_message[].duplicates)": len(self.trace.records["gossip_duplicate"]),
                           "sum(outcome.gossip.by_message[].reached)": expected["count"]})

    def test_membership(self):
        content = scenario([group("member", 8, "swim")], "40s", [JITTER, crash("member[1..2]", "3s"), crash("member[5]", "3500ms")])
        expected = recount.times(self.compare(content, "detections", "suspicions")["detections"])
        self.assertEqual([expected[key] for key in ("count", "mean", "p50", "max")],
                         list(self.outcome["membership"]["all_informed_ns"].values()))

    def test_operations(self):
        client = {"workload": "broadcast", "rate": 20, "time_limit": "3s", "calm": "500ms", "timeout": "300ms"}
        agents = [{"group": "n", "count": 2, "program": [str(PROJECT / "tests/programs/node.py"), "broadcast"],
                   "speaks": "maelstrom"},
                  group("c", 2, "maelstrom_client", maelstrom_client=client)]
        content = scenario(agents, "8s", [], outages=[{"host": "host-1", "at": "1500ms"}])
        self.assertEqual({"completed", "failed"}, {unit.state for unit in self.compare(content, "operations")["operations"]})

    def test_a_users_protocol(self):
        self.write("shop.py", SHOP)
        agents = [group("customer", 2, "shop", workload=load(100, "20ms")), group("store", 1, "shop")]
        faults = [JITTER, {"link": "loss", "probability": "10%"}, crash("customer[0]", "505ms", "705ms")]
        content = scenario(agents, "3s", faults, python=["shop.py"], outages=[{"host": "host-1", "at": "1505ms"}])
        units = self.compare(content, "orders")["orders"]
        self.assertEqual({"completed", "failed", "open"}, {unit.state for unit in units})
        self.assertIn("of 200 orders completed", self.results["verdict"]["warnings"][-1])
        self.assert_latency_shown(units)


if __name__ == "__main__":
    unittest.main()
