"""Groups with `stake`: thresholds, leaders, the forms of the key, selections by share, and searches."""

import collections
import json
import re
import unittest

from consensus_protocols import STAKED
from consensus_support import ConsensusTest, scenario
from support import CHECK_FAILED, OK, PROJECT, USAGE, unwrapped


def staked(protocol, stake, requests=5, n=None, faults=(), **keys):
    content = scenario(protocol, n or len(stake), {"requests": requests}, faults=list(faults), **keys)
    content["agents"][0]["stake"] = stake
    return content


def crash(agents, at="1ns"):
    return {"behaviour": "crash", "agents": agents, "at": at}


def priority_order(powers, turns):
    """The proposer selection of CometBFT's specification."""
    priorities, order = [0] * len(powers), []
    for _ in range(turns):
        priorities = [priority + power for priority, power in zip(priorities, powers)]
        order.append(priorities.index(max(priorities)))
        priorities[order[-1]] -= sum(powers)
    return order


def rank(name):
    return int(re.fullmatch(r"replica\[(\d+)\]", name).group(1))


def proposers(result):
    return [rank(each["proposer"]) for each in result["consensus"]["rounds"]]


class StakeTest(ConsensusTest):
    def rejected(self, content):
        result = self.conclave("validate", self.write("bad.yaml", json.dumps(content)))
        self.expect(USAGE, result)
        return unwrapped(result.stderr + result.stdout)

    def weights(self, stake, n, **keys):
        return self.complete(staked("tendermint", stake, 1, n, **keys))["consensus"]["stake"]["replica"]["weights"]


class Thresholds(StakeTest):
    def test_the_crash_of_34_percent_halts_the_chain_and_that_of_33_does_not(self):
        for protocol in STAKED:
            with self.subTest(protocol):
                halted = self.stall(staked(protocol, [34, 22, 22, 22], faults=[crash("replica[0]")], checks=[], stop_at="10s"))
                self.assertEqual(0, halted["consensus"]["rounds_decided"])
                self.assertIn("members of `replica` with a stake of 34 of 100 (34.0%) were down", json.dumps(halted))
                self.assertEqual({"total": 100, "quorum": 67, "witness": 34, "tolerated": 33, "faulty": 34},
                                 {key: halted["consensus"]["stake"]["replica"][key]
                                  for key in ("total", "quorum", "witness", "tolerated", "faulty")})
                self.complete(staked(protocol, [33, 23, 22, 22], faults=[crash("replica[0]")]))

    def test_exactly_two_thirds_are_no_quorum(self):
        for protocol in STAKED:
            content = staked(protocol, [33, 22, 22, 22], faults=[crash("replica[0]")], checks=[], stop_at="10s")
            self.assertEqual(0, self.stall(content)["consensus"]["rounds_decided"])

    def test_70_percent_go_on_alone(self):
        for protocol in STAKED:
            with self.subTest(protocol):
                self.complete(staked(protocol, [70, 10, 10, 10], 12, faults=[crash("replica[1..3]")]))

    def test_twins_of_34_percent_fork_and_those_of_32_do_not(self):
        faults = [{"behaviour": "twins", "agents": "replica[0]"},
                  {"link": "partition", "between": [["replica[2]", "client[0]"], ["replica[1]", "client[1]"]], "until": "5s"}]
        for protocol in STAKED:
            with self.subTest(protocol):
                keys = {"faults": faults, "clients": 2, "checks": ["agreement", "certificates", "forensics"]}
                checks = self.simulate(staked(protocol, [34, 33, 33], **keys), CHECK_FAILED)["checks"]
                self.assertEqual(["fail", "pass", "pass"], [check["verdict"] for check in checks[:3]])
                self.assertIn("proven guilty: replica[0], with a stake of 34 of 100", checks[2]["detail"])
                self.complete(staked(protocol, [32, 34, 34], **keys))

    def test_a_client_needs_more_than_a_third_of_the_stake(self):
        for heard, completed in (("replica[0]", 1), ("replica[1..3]", 0)):
            lost = {"link": "loss", "probability": "100%", "senders": "replica[rest]", "receivers": ["client", heard],
                    "kinds": ["reply"]}
            content = staked("tendermint", [34, 11, 11, 11, 33], 1, faults=[lost], checks=["agreement"], stop_at="5s")
            result = self.simulate(content) if completed else self.stall(content)
            self.assertEqual(completed, result["consensus"]["requests_completed"])

    def test_a_snapshot_from_one_heavy_peer_is_enough(self):
        faults = [{"behaviour": "crash_recover", "agents": "replica[3]", "at": "100ms", "until": "10s"},
                  {"link": "loss", "probability": "100%", "senders": "replica[1..2]", "kinds": ["state_offer"]}]
        for protocol in STAKED:
            content = staked(protocol, [40, 25, 25, 10], 30, faults=faults, options={"history": 4})
            content["agents"][1]["workload"]["every"] = "500ms"
            self.assertGreater(self.complete(content)["sent"]["state_content"], 0)

    def test_batched_votes_give_the_result_of_single_ones(self):
        runs = [self.complete(staked("tendermint", {"distribution": "pareto"}, 3, 70, executor=executor,
                                     star={"spread": "1us"})) for executor in ("exact", "windowed")]
        self.assertEqual(runs[0]["fingerprint"], runs[1]["fingerprint"])


class Leaders(StakeTest):
    def test_the_order_of_the_cometbft_specification(self):
        self.assertEqual([1, 0, 1, 1] * 3, proposers(self.complete(staked("tendermint", [1, 3], 12))))

    def test_priorities_of_uneven_powers(self):
        powers = [17, 0, 4, 31, 9, 9, 23]
        self.assertEqual(priority_order(powers, 100), proposers(self.complete(staked("tendermint", powers, 100))))

    def test_the_proposer_of_round_1_also_proposes_the_next_height(self):
        result = self.complete(staked("tendermint", [30, 25, 25, 20], 2, client={"outstanding": 1}, faults=[crash("replica[0]")]))
        self.assertEqual([(1, 1), (1, 0)], list(zip(proposers(result), (each["view"] for each in result["consensus"]["rounds"]))))

    def test_hotstuff_leaders_are_in_proportion(self):
        led = collections.Counter(proposers(self.complete(staked("hotstuff", [50, 30, 0, 20], 100))))
        for member, share in enumerate([0.5, 0.3, 0, 0.2]):
            self.assertAlmostEqual(share, led[member] / sum(led.values()), delta=0.03)

    def test_faults_find_the_weighted_leader(self):
        for protocol, when in (("tendermint", {"view": 0, "slot": 3}), ("hotstuff", {"view": 5})):
            with self.subTest(protocol):
                stake = [5, 10, 25, 30, 30]
                leader = proposers(self.complete(staked(protocol, stake)))[when.get("slot", when["view"]) - 1]
                self.complete(staked(protocol, stake, faults=[{"link": "loss", "probability": "100%", "when": when,
                                                               "senders": "replica[leader]"}]))
                self.assertRegex((self.out / "scenario.yaml").read_text(), rf"senders: \"?replica\[{leader}\]")


class Forms(StakeTest):
    def test_distributions_follow_their_seed(self):
        stake = {"distribution": "lognormal", "shape": 0.5}
        first = self.weights(stake, 6)
        self.assertEqual(first, self.run_json(self.out / "scenario.yaml", "--no-trace", "--out", self.folder / "again")
                         ["outcome"]["consensus"]["stake"]["replica"]["weights"])
        self.assertNotEqual(first, self.weights(stake, 6, seed=8))
        self.assertEqual(first, self.weights({**stake, "seed": 7}, 6, seed=8))
        self.assertAlmostEqual(6e6, sum(first), delta=3)

    def test_zipf(self):
        self.assertEqual([1920000, 960000, 640000, 480000], self.weights({"distribution": "zipf"}, 4))

    def test_amounts_are_scaled_by_a_stated_power_of_ten(self):
        self.assertEqual([150, 25, 0, 200], self.weights([1.5, 0.25, 0, 2], 4))
        self.write("wei.csv", "name,tokens\na,32000000000000000000000\nb,1.6e22\nc,3\nd,16000000000000005000000\n")
        result = self.complete(staked("tendermint", {"file": "wei.csv"}, 1, 4))
        self.assertEqual([32 * 10**14, 16 * 10**14, 0, 16 * 10**14 + 1], result["consensus"]["stake"]["replica"]["weights"])
        self.assertIn("times 1e-7, rounded; 1 of them became 0", json.dumps(result))

    def test_tables_as_people_save_them(self):
        tables = ["rank,name,Voting Power\n1,a,1000.5\n2,b,20\n3,c,0\n",
                  "\ufeffValidators\r\n\r\nName;Stake (ATOM);Fee\r\na;1.000,50;5\r\nb;20;5\r\n# c is jailed\r\nc;0;7\r\n",
                  'name,stake\na,"1,000.5 SOL"\nb,20 SOL\nc,0\n', "1000.5\n20\n0\n", "# id stake\n1 1.0005e3\n2 2e1\n3 0\n",
                  "name,stake\nunit,SOL\na,1000.5\nb,20\nc,0\n", "name,stake\n,-\na,1000.5\nb,20\nc,0\n"]
        for table in tables:
            with self.subTest(table):
                self.write("v.csv", table.encode())
                self.assertEqual([10005, 200, 0], self.weights({"file": "v.csv"}, 3))

    def test_columns_and_rows_of_a_table(self):
        self.write("v.csv", "bonded,fee\n5,1\n30,2\n7,3\n100,4\n")
        self.assertEqual([100, 30], self.weights({"file": "v.csv", "column": "Bonded", "rows": "largest"}, 2))
        self.assertEqual([1, 2, 3], self.weights({"file": "v.csv", "column": 2, "rows": "first"}, 3))

    def placed(self, table, n, **keys):
        self.write("v.csv", table)
        content = staked("tendermint", {"file": "v.csv", "host_column": "region", **keys}, 1, n)
        content["platform"] = {"regions": {"names": ["asia", "eu-1"], "hosts": 3,
                                           "round_trips": [["2ms", "80ms"], ["80ms", "2ms"]]}}
        content["agents"][1]["hosts"] = ["eu-1"]
        return content

    def test_a_column_places_the_members(self):
        content = self.placed("stake,region\n1,asia\n30,eu-1\n20,asia-2\n40,eu-1\n10,asia\n", 4, rows="largest")
        fingerprint = self.complete(content)["fingerprint"]
        self.assertEqual(fingerprint, self.run_json(self.out / "scenario.yaml", "--no-trace")["fingerprint"])
        content["agents"][0] |= {"stake": [40, 30, 20, 10], "hosts": ["eu-1-0", "eu-1-1", "asia-2", "asia-0"]}
        content["agents"][1]["hosts"] = ["eu-1-2"]
        self.assertEqual(fingerprint, self.complete(content)["fingerprint"])

    def test_bad_places(self):
        for table, message in (("stake,region\n1,asia\n2,asai\n", "line 3, column 2: the platform has no region `asai`.*`asia`"),
                               ("stake,region\n1,asia\n2,eu*\n", "line 3, column 2: .*is a pattern"),
                               ("stake,region\n1,\n2,asia\n", "line 2, .*`region`"), ("stake,regio\n1,asia\n2,asia\n", "`regio`")):
            with self.subTest(table):
                self.assertRegex(self.rejected(self.placed(table, 2)).replace("\n", " "), message)
        content = self.placed("stake,region\n1,asia\n", 1)
        content["agents"][0]["hosts"] = ["asia-0"]
        self.assertIn("both place the members", self.rejected(content))

    def test_the_column_of_the_stake_places_nobody(self):
        for keys in ({"host_column": "stake"}, {"host_column": 1}, {"host_column": "stake", "column": "stake"}):
            with self.subTest(**keys):
                self.assertIn("names the column with the stake", self.rejected(self.placed("stake,region\n1,asia\n", 1, **keys)))

    def test_bad_tables(self):
        for table, message in (("a,b\n1,2\n3,4\n", "several columns hold numbers"), ("stake\n1\n2\n3\n", "`rows: largest`"),
                               ("name,stake\na,\nb,2\n", "is missing"), ("stake\n1.2M\n900K\n", "different units"),
                               ("name,stake\na,1\nb,2\nTotal,3\n", "sums of the rows"), ("name,stake\na,1,5\nb,2\n", "3 cells"),
                               ("stake\n1\n#REF!\n", "spreadsheet formula"), ("stake,weight\n1,2\n3,4\n", "both")):
            with self.subTest(table):
                self.write("v.csv", table)
                self.assertIn(message, self.rejected(staked("tendermint", {"file": "v.csv"}, n=2)))

    def test_bad_settings(self):
        for content, message in (
                (staked("pbft", [1, 1, 1, 1]), "`pbft` cannot use `stake`: its certificates"),
                (staked("raft", [1, 1, 1]), "majority of the servers"),
                (staked("tendermint", [1, 2], n=3), "has 2 amounts, but the group has 3 members"),
                (staked("tendermint", [0, 0]), "the total stake is 0"),
                (staked("tendermint", [1, -1]), "is negative"),
                (staked("tendermint", 5, n=2), "a list of amounts"),
                (staked("tendermint", {"distribution": "uniform", "shape": 2}, n=2), "`shape` has no effect"),
                (staked("hotstuff", [1] * 4, options={"f": 1}), "`f` counts replicas"),
                (staked("hotstuff", [1] * 4, client={"f": 1}), "`f` counts replicas"),
                (staked("hotstuff", [1] * 4, checks=[{"certificates": {"f": 1}}]), "`f` counts replicas"),
                (staked("tendermint", [1] * 4, options={"first_leader": 1}), "determines the order of leaders"),
                (staked("tendermint", [1] * 4, faults=[crash("replica[stake = 1/3]")]), "is not a share of the stake"),
                (staked("tendermint", [1] * 4, faults=[crash("replica[stake > 100%]")]), "no members can have"),
                (staked("tendermint", [1] * 4, faults=[crash("replica[rest]")]), "needs other members")):
            with self.subTest(message):
                self.assertIn(message, self.rejected(content))


class Selections(StakeTest):
    STAKE = [9, 30, 0, 3, 24, 6, 18]  # a third is 30

    def selected(self, term, **keys):
        """The crash follows the work, because some selections exceed the fault model."""
        result = self.simulate(staked("tendermint", self.STAKE, 1, faults=[crash(f"replica[{term}]", "1s")],
                                      expect={"warnings": ["fault_after_work"]}, **keys))
        return result["consensus"]["stake"]["replica"]["faulty"], json.dumps(result)

    def test_a_behaviour_selects_its_receivers_by_share(self):
        def fingerprint(to):
            fault = {"behaviour": "withhold", "agents": "replica[4]", "to": to}
            content = staked("tendermint", self.STAKE, 3, faults=[fault])
            return self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace")["fingerprint"]

        named = fingerprint(["replica[0]", "replica[3]", "replica[5]", "replica[6]"])
        self.assertEqual(named, fingerprint("replica[smallest stake >= 1/3]"))
        self.assertNotEqual(named, fingerprint(["replica[stake >= 1/3]"]))

    def test_bounds_and_orders(self):
        for term, weight, members in (
                ("stake < 1/3", 27, "replica[3..4]"), ("stake <= 1/3", 30, "replica[1]"), ("stake >= 1/3", 30, "replica[1]"),
                ("largest stake > 1/3", 54, "replica[1], replica[4]"), ("stake<=10%", 9, "replica[0]"),
                ("smallest stake < 1/3", 18, "replica[0], replica[3], replica[5]"),
                ("smallest stake >= 1/3", 36, "replica[0], replica[3], replica[5..6]")):
            with self.subTest(term):
                faulty, text = self.selected(term)
                self.assertEqual(weight, faulty)
                self.assertIn(f"selects {members}, with a stake of {weight} of 90", text)

    def test_random_members_follow_the_seed(self):
        weights = {self.selected("random stake < 1/3", seed=seed)[0] for seed in range(6)}
        self.assertGreater(len(weights), 1)
        self.assertLess(max(weights), 30)

    def test_a_selection_of_nobody_is_refused_unless_its_share_is_zero(self):
        for term, code in (("stake < 1%", USAGE), ("stake <= 0%", OK)):
            content = staked("tendermint", self.STAKE, 1, faults=[crash(f"replica[{term}]")], strict=True)
            said = self.expect(code, self.conclave("run", self.write("nobody.yaml", json.dumps(content))))
            self.assertIn("selects no member", said.stdout + said.stderr)

    def test_members_without_stake_count_one_each(self):
        result = self.complete(scenario("pbft", 9, {"requests": 1}, faults=[crash("replica[stake < 1/3]")]))
        self.assertIn("selects replica[0..1], with a stake of 2 of 9", json.dumps(result))

    def test_a_partition_of_more_than_a_third_stops_both_sides(self):
        for term, stopped in (("stake >= 1/3", True), ("stake < 1/3", False)):
            cut = {"link": "partition", "between": [f"replica[{term}]", "replica[rest]"], "until": "20s"}
            latency = self.complete(staked("tendermint", self.STAKE, 1, faults=[cut]))["consensus"]["rounds"][0]["latency_ns"]
            self.assertEqual(stopped, latency > 20e9)


class Searches(StakeTest):
    def explore(self, content, *arguments, code=OK):
        result = self.conclave("explore", self.write("s.yaml", json.dumps(content)), "--json", "--jobs", "1", "--out",
                               self.folder / "found.yaml", *arguments)
        self.expect(code, result)
        return json.loads(result.stdout)

    def test_the_budget_is_the_stake_that_the_scenario_leaves(self):
        content = staked("tendermint", [40, 30, 12, 10, 8], faults=[crash("replica[3]", "200ms")], checks=["agreement"])
        report = self.explore(content, "--schedules", "30")
        self.assertEqual({"total": 100, "tolerated": 33, "faulty": 10, "byzantine": 23}, report["fault_model"]["stake"])
        self.assertEqual(2, report["liars"])

    def test_a_counterexample_keeps_the_sampled_weights(self):
        content = staked("tendermint", {"distribution": "zipf"}, n=3, clients=2, checks=["agreement"])
        report = self.explore(content, "--byzantine", "1", "--schedules", "3000", code=CHECK_FAILED)
        self.assertIn("tolerates only 1000000", report["warnings"][0])
        again = self.run_json(self.folder / "found.yaml", "--out", self.folder / "again", code=CHECK_FAILED)
        self.assertNotIn("distribution", (self.folder / "found.yaml").read_text())
        self.assertEqual([1636364, 818182, 545455], again["outcome"]["consensus"]["stake"]["replica"]["weights"])

    def test_the_victims_of_a_swarm_stay_within_its_share(self):
        def faulty(seed, **keys):
            swarm = {"of": "replica", "victims": 3, "faults": 3, **keys,
                     "draw": [{"behaviour": "omit", "sends": "1%"}, {"behaviour": "delay", "by": "1ms"}, crash(None, "1s")]}
            del swarm["draw"][2]["agents"]
            content = staked("tendermint", [40, 25, 20, 10, 5], 1, swarm=swarm, seed=seed, checks=[], stop_at="2s")
            result = self.run_json(self.write("s.yaml", json.dumps(content)), "--swarm", "--no-trace", "--out", self.folder / "r")
            return result["outcome"]["consensus"]["stake"]["replica"]["faulty"]
        self.assertIn(max(faulty(seed) for seed in range(8)), range(20, 34))
        self.assertGreater(max(faulty(seed, stake="100%") for seed in range(8)), 33)


class Others(StakeTest):
    def test_the_explanation_of_a_fork_gives_the_stake_from_the_trace(self):
        self.run_json(PROJECT / "scenarios/byzantine/tendermint_stake_fork.yaml", "--out", self.folder / "fork", code=CHECK_FAILED)
        self.expect(OK, self.conclave("report", self.folder / "fork", "--out", self.folder / "fork.svg"))
        self.assertIn("a quorum, with a stake of 67 of 100", (self.folder / "fork.svg").read_text())

    def test_a_python_protocol_counts_stake(self):
        source = (PROJECT / "docs/templates/python/consensus/unison.py").read_text()
        source = source.replace('quorum="byzantine"', 'quorum="byzantine", counts_stake=True')
        source = source.replace("byzantine_quorum(len(self.peers), self.f)", "2 * stake(self.peers) // 3 + 1")
        source = source.replace("len(votes) ==", "len(votes) >=").replace("len(votes)", "stake(votes)")
        source = source.replace("len(slot.votes[", "stake(slot.votes[")
        self.write("unison.py", source + "\nfrom conclave.consensus import stake\n")
        self.complete(staked("unison", [40, 30, 15, 15], faults=[crash("replica[2..3]")], python=["unison.py"],
                             checks=["agreement", "certificates"]))


class OneReplicaPerRequest(ConsensusTest):
    """`ask: nearest` and `ask: spread`, the modes for protocols in which every replica proposes."""

    def receivers(self, ask, faults=(), requests=8):
        content = scenario("tendermint", 7, {"requests": requests, "every": "3s"}, client={"ask": ask, "retry": "2500ms"},
                           options={"timeout": "50ms", "gossip": "50ms"}, faults=list(faults), stop_at="100s")
        content["platform"] = {"regions": {"names": ["a", "b"], "hosts": 5, "round_trips": [["1ms", "20ms"], ["20ms", "1ms"]]}}
        content["agents"][0]["hosts"] = [f"a-{host}" for host in range(5)] + ["b-0", "b-1"]
        content["agents"][1]["hosts"] = ["b-2"]
        out = self.folder / ask
        result = self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", out)
        self.assertEqual(requests, result["outcome"]["consensus"]["requests_completed"])
        events = map(json.loads, (out / "trace.jsonl").read_text().splitlines()[1:])
        return [event["agent"] for event in events if event.get("event") == "delivered" and event.get("from") == 7]

    def test_requests_take_turns_among_the_chosen_replicas(self):
        self.assertEqual([5, 6] * 4, self.receivers("nearest"))
        self.assertEqual([0, 1, 2, 3, 4, 5, 6, 0], self.receivers("spread"))

    def test_a_replica_that_is_down_is_avoided_until_it_replies_again(self):
        down = {"behaviour": "crash_recover", "agents": "replica[5]", "at": "1ns", "until": "10s"}
        receivers = self.receivers("nearest", [down], 14)
        self.assertEqual([5] + [6] * 7, receivers[:8])
        self.assertEqual({5, 6}, set(receivers[-2:]))


if __name__ == "__main__":
    unittest.main()
