"""A run says which parts of its scenario it left out, and where its groups are."""

import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

REGIONS = {"regions": {"names": ["us", "eu", "asia"], "hosts": 5,
                       "round_trips": [["2ms", "80ms", "160ms"], ["80ms", "2ms", "220ms"], ["160ms", "220ms", "2ms"]]}}
ENDER = """\
import asyncio, conclave

@conclave.protocol("ender")
class Ender(conclave.Agent):
    async def main(self):
        await asyncio.sleep(2)
        self.end_run()
"""


def service(workload, clients=1, **replica):
    return [{"group": "replica", "count": 4, "stack": ["pbft"], **replica},
            {"group": "client", "count": clients, "stack": ["consensus_client"], "workload": workload}]


def found(report, level, kind):
    return [each["values"] for each in report["advisories"] if (each["level"], each["kind"]) == (level, kind)]


class Plan(CliTest):
    def result(self, agents, code=OK, **keys):
        scenario = {"seed": 1, "platform": {"star": {"hosts": 7}}, "agents": agents, "stop_at": "10s", **keys}
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--no-trace", code=code)

    def never_began(self, agents, level="warning", **keys):
        return [(each["option"], each["due_ns"] / 1e9) for each in found(self.result(agents, **keys), level, "never_began")]

    def test_offered_and_never_offered_requests_add_up_to_those_of_a_longer_run(self):
        self.write("rows.csv", "time_s\n1\n2\n11\n12\n13\n")
        for workload in ({"requests": 20, "every": "1s"}, {"requests": 20, "every": "1s", "arrivals": "poisson"},
                         {"rate": 4, "duration": "20s"}, {"every": "1s", "arrivals": "periodic", "duration": "20s"},
                         {"replay": "rows.csv"}):
            with self.subTest(workload):
                whole, cut = (self.result(service(workload, 3), stop_at=end) for end in ("60s", "10s"))
                planned, offered = (report["work"]["requests"]["offered"] for report in (whole, cut))
                self.assertEqual([], found(whole, "note", "shortened_workload"))
                self.assertEqual([{"group": "client", "offered": offered, "never_offered": planned - offered}],
                                 found(cut, "warning" if "requests" in workload and 2 * offered < planned else "note",
                                       "shortened_workload"))
        self.assertRegex(self.conclave("run", "s.yaml").stdout, r" 2 of 2 .*\n +3 requests never offered")

    def test_a_part_that_never_begins_is_refused_or_fails(self):
        late = json.dumps({"agents": service({"requests": 2, "start": "11s"}), "stop_at": "10s"})
        self.assertIn("begins at 11s", self.expect(USAGE, self.conclave("run", self.write("s.yaml", late))).stderr)

        agents = service({"requests": 2}, stack=["raft"], changes=[{"at": "9s", "remove": "replica[3]"}])
        outages = [{"host": "host-3", "at": "8s"}]
        self.assertEqual([], self.never_began(agents, outages=outages))
        self.assertEqual([("outages[0]", 8)],
                         self.never_began(service({"requests": 2}), outages=outages, stop_after_work="1s", code=CHECK_FAILED))

        self.write("ender.py", ENDER)
        agents.append({"group": "ender", "count": 1, "stack": ["ender"]})
        self.assertEqual([("agents.replica.changes[0]", 9)], self.never_began(agents, python=["ender.py"], code=CHECK_FAILED))

    def test_a_closed_loop_reports_the_requests_that_it_did_not_reach(self):
        agents = service({"requests": 1000})
        agents[1]["consensus_client"] = {"closed_loop": True}
        report = self.result(agents, stop_at="100ms")
        [note] = found(report, "warning", "shortened_workload")
        self.assertEqual(1000, report["work"]["requests"]["offered"] + note["never_offered"])

    def test_a_fault_after_a_stated_end_gives_that_reason(self):
        faults = [{"behaviour": "crash", "agents": "replica[0]", "at": "8s"}, {"link": "loss", "probability": "9%", "at": "8s"}]
        report = self.result(service({"requests": 2}), faults=faults, stop_after_work="1s", code=CHECK_FAILED)
        self.assertEqual(2, "".join(report["warnings"]).count("never triggered: it was due at 8 s"))

    def test_a_track_that_never_begins_gets_a_note_and_the_run_fails_if_none_does(self):
        cars = [{"group": "car", "count": 2, "stack": ["flood", "gossip_peer"], "places": {"file": "track.csv"}}]
        late = [("agents.car.places", 50)]
        for first, second, level, code, expected in ((0, 9, "note", OK, []), (9, 50, "note", OK, late),
                                                     (50, 55, "warning", CHECK_FAILED, late)):
            self.write("track.csv", f"agent,time_s,x,y\n0,{first},0,0\n0,60,30,40\n1,{second},0,0\n1,60,40,30\n")
            self.assertEqual(expected, self.never_began(cars, level, code=code, promised_checks=False))

    def test_a_probable_column_of_cores_is_a_warning(self):
        for title, cell, keys, warns in (("processors_req", 3, {}, True), ("pe", 64, {}, True), ("memory", 64, {}, False),
                                         ("cpu_time", 64, {}, False), ("pe", 64, {"columns": {"cores": "none"}}, False)):
            self.write("jobs.csv", f"submit_s,run_time_s,{title}\n0,1,{cell}\n")
            report = self.result([{"group": "member", "count": 2, "stack": ["hierarchy_member"]},
                                  {"group": "owner", "count": 1, "stack": ["job_owner"],
                                   "workload": {"replay": {"file": "jobs.csv", "jobs": True, **keys}}}])
            self.assertEqual(warns, f"`{title}` may hold its cores" in "".join(report["warnings"]), title)

    def test_a_stated_end_does_not_raise_the_throughput(self):
        report = self.result(service({"requests": 2, "every": "4s"}), stop_after_work="1s", over_time={"every": "1s"})
        self.assertEqual((0.25, 0.25), (report["performance"]["completed_per_s"], report["over_time"]["requests"]["done_per_s"]))

    def test_a_slowdown_that_outlasts_the_run_is_not_called_idle(self):
        report = self.result(service({"requests": 2}), faults=[{"behaviour": "slow", "agents": "replica", "by": "100s"}],
                             code=CHECK_FAILED)
        self.assertIn("`behaviour: slow` of replica outlasts the run", "".join(report["warnings"]))

    def test_the_summary_says_where_the_groups_are(self):
        agents = service({"requests": 2})
        self.assertEqual([], self.result(agents, platform=REGIONS, placement="packed")["notes"])
        self.assertIn("replica: 4 in asia · client: 1 in asia", self.conclave("run", "s.yaml").stdout)
        spread = self.result(agents, platform=REGIONS)
        self.assertIn("replica: 2 in asia, 1 in eu, 1 in us · client: 1 in eu", self.conclave("run", "s.yaml").stdout)
        agents[0]["hosts"], agents[1]["hosts"] = ["asia", "eu", "us"], ["eu"]
        self.assertEqual(spread["fingerprint"], self.result(agents, platform=REGIONS)["fingerprint"])

    def test_racks_are_zones_and_a_star_has_none(self):
        self.result(service({"requests": 2}), platform={"cluster": {"racks": 2, "hosts": 8}})
        self.assertIn("replica: 2 in rack-0, 2 in rack-1", self.conclave("run", "s.yaml").stdout)
        self.result(service({"requests": 2}))
        self.assertNotRegex(self.conclave("run", "s.yaml").stdout, r"replica: \d in ")


if __name__ == "__main__":
    unittest.main()
