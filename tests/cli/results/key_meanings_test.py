"""Each key counts what its description says, and the sums of a trace equal the metrics."""

import collections
import json
import unittest

from support import CHECK_FAILED, OK, CliTest


def group(name, count, stack, workload=None, **options):
    return {"group": name, "count": count, "stack": stack.split(), **({"workload": workload} if workload else {}), **options}


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def jobs(members, tasks, requests, **member):
    return [group("member", members, "hierarchy_member", hierarchy_member=member),
            group("owner", 1, "job_owner", {"requests": requests, "every": "1ms"},
                  job_owner={"job": {"tasks": tasks, "work": "150Mf"}})]


class KeyTest(CliTest):
    def simulate(self, agents, *faults, **sections):
        file = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults, **sections}))
        ended = self.conclave("run", file, "--json", "--trace", "--out", "run", "--cause-runs=0")
        self.assertIn(ended.returncode, (OK, CHECK_FAILED), ended.stderr)
        self.events = [json.loads(line) for line in (self.folder / "run/trace.jsonl").read_text().splitlines()[1:]]
        return json.loads(ended.stdout)


class Rounds(KeyTest):
    def test_the_proposer_is_the_leader_whose_value_was_decided(self):
        timers = {"timeout_propose": "3s", "timeout_prevote": "1s", "timeout_precommit": "1s", "timeout_commit": "5s"}
        agents = [group("replica", 2, "tendermint", tendermint=timers),
                  group("client", 1, "consensus_client", {"rate": "2/s", "duration": "20s"})]
        result = self.simulate(agents, {"behaviour": "clock_drift", "agents": "replica[1]", "rate": 5})
        decided = [each for each in result["outcome"]["consensus"]["rounds"] if each["consensus_reached"]]
        self.assertEqual({"replica[1]"}, {each["proposer"] for each in decided})

    def test_a_failed_round_has_its_view_its_votes_and_its_proposal(self):
        client = {"proposals": [{"name": "a"}, {"name": "b"}]}
        agents = [group("replica", 4, "pbft"),
                  group("client", 1, "consensus_client", {"requests": 2, "every": "5s"}, consensus_client=client)]
        result = self.simulate(agents, crash("replica[0]", "0s"), crash("replica[3]", "4s"), stop_at="6s")["outcome"]["consensus"]
        failed = result["rounds"][-1]
        self.assertEqual((False, 1, "replica[1]"), (failed["consensus_reached"], failed["view"], failed["proposer"]))
        self.assertEqual({"prepare": 2}, failed["votes"])
        self.assertEqual(failed["round_id"], result["proposals"][1]["round_id"])

    def test_an_accusation_stays_in_its_group(self):
        agents = [each for side in ("east", "west") for each in (
            group(side, 4, "pbft"),
            group(f"{side}_client", 2, "consensus_client", {"requests": 2}, consensus_client={"replicas": side}))]
        rounds = self.simulate(agents, {"behaviour": "equivocate", "agents": "east[0]"})["outcome"]["consensus"]["rounds"]
        self.assertEqual({"east"}, {each["group"] for each in rounds if each.get("byzantine_detected")})


class Work(KeyTest):
    def test_a_job_counts_only_its_own_messages(self):
        found = self.simulate(jobs(13, 20, 4, span=3))["outcome"]["hierarchy"]["jobs"]
        self.assertEqual([(81, 81)] * 4, [(job["predicted"]["messages"], job["measured"]["messages"]) for job in found])

    def test_the_mean_load_is_at_most_the_highest(self):
        job, = self.simulate(jobs(5, 6, 1), {"behaviour": "misreport", "agents": "member[3]"})["outcome"]["hierarchy"]["jobs"]
        self.assertLessEqual(job["measured"]["load_mean"], job["measured"]["load_max"])

    def test_one_lost_message_is_no_gap_in_service(self):
        agents = [group("peer", 5, "traffic", {"every": "1s", "requests": 10})]
        result = self.simulate(agents, {"link": "loss", "probability": "1%"}, seed=37)
        self.assertEqual(49, result["work"]["messages"]["completed"])
        self.assertLess(result["performance"]["longest_gap_ns"], 2e6)

    def test_the_queue_of_a_dead_host_is_dropped(self):
        agents = [group("producer", 1, "traffic", {"requests": 1, "payload": "100kB"}, traffic={"to": "consumer", "burst": 100}),
                  group("consumer", 1, "traffic", traffic={"to": "producer"})]
        for executor in "exact", "windowed":
            result = self.simulate(agents, platform={"star": {"latency": "1ms", "bandwidth": "1Mbps"}}, executor=executor,
                                   outages=[{"host": "host-0", "at": "2s"}])
            self.assertEqual((2, 98), (result["metrics"]["messages_delivered"], result["metrics"]["messages_dropped"]))
            self.assertGreaterEqual(result["sim_time_s"] * 1e9 + 1, self.events[-1]["t"])


class Recount(KeyTest):
    FAULTS = [{"link": "loss", "probability": "0%"}, {"link": "loss", "probability": "5%", "until": "1s"}]
    SYSTEMS = [[group("replica", 4, "pbft"), group("client", 1, "consensus_client", {"requests": 5})],
               [group("peer", 4, "exactly_once causal traffic", {"requests": 5}, traffic={"pattern": "all"})], jobs(5, 8, 2)]

    def test_the_sums_of_the_trace_are_the_metrics(self):
        for agents in self.SYSTEMS:
            with self.subTest(agents[0]["stack"]):
                metrics = self.simulate(agents, *self.FAULTS)["metrics"]
                recounted = self.recount()
                self.assertEqual(recounted, {key: metrics[key] for key in recounted})
                self.assertEqual([0, recounted["messages_dropped"]], [each["messages"] for each in metrics["faults"]])

    def recount(self):
        events = collections.defaultdict(list)
        for event in self.events:
            events[event["event"]].append(event)
        outer, inner = collections.Counter(), collections.Counter()
        for sent in events["sent"]:
            outer[sent["kind"]] += sent["receivers"]
            if sent["innermost_kind"] != sent["kind"]:
                inner[sent["innermost_kind"]] += sent["receivers"]
        completed = collections.Counter(each["activity"] for each in events["worked"] if each["completed"])
        return {"messages_sent": sum(outer.values()), "messages_by_kind": dict(outer), "enclosed_by_kind": dict(inner),
                "bytes_sent": sum(each["bytes"] * each["receivers"] for each in events["sent"]),
                "messages_delivered": len(events["delivered"]), "messages_dropped": len(events["dropped"]),
                "timers_fired": len(events["timer"]), "requests": len(events["requested"]),
                "computations": completed["computation"], "transfers": completed["transfer"]}


if __name__ == "__main__":
    unittest.main()
