"""Each attack does to each consensus protocol what its description says, or the run says that it did not.

The protocols and the behaviours come from the program's catalogue, so a new one is tested without being listed.
"""

import itertools
import json
import unittest

import yaml
from attack_support import MS, AttackTest, consensus, fault, parts
from byzantine_roles import BENIGN
from consensus_protocols import BYZANTINE, PROTOCOLS
from sizes import in_both_sizes, sample
from support import OK, PROJECT

# Three parts without a quorum make the replicas time out.
STALL = {"link": "partition", "between": [["replica[0]", "replica[3]"], ["replica[1]"], ["replica[2]"]], "from": "450ms",
         "until": "3500ms"}


class Attacks(AttackTest):
    def first_leader(self, protocol):
        run = self.simulate(consensus(protocol, stop_at="2s"))
        return run.records("proposed")[0]["agent"]

    def default_faults(self):
        """Each Byzantine behaviour that fits a replica, with the required options of its example."""
        listed = json.loads(self.expect(OK, self.conclave("list", "--json")).stdout)
        for each in listed:
            if each["kind"] == "behaviour" and each["family"] in ("consensus", "any") and each["name"] not in BENIGN:
                [described] = self.explained(each["name"])
                [example] = yaml.safe_load(described["example"])
                required = {option["name"] for option in described["options"] if option["required"]}
                if each["name"] == "omit":  # It is off without an amount.
                    required.add("sends")
                yield {"behaviour": each["name"], **{key: example[key] for key in required}}

    @in_both_sizes
    def test_a_behaviour_counts_as_triggered_if_and_only_if_its_agent_sends_something_else(self):
        def wire(run, agent):
            return sorted((time, to, json.dumps(body)) for time, to, body in run.copies(agent) if time < 1900 * MS)

        cases = [(protocol, rank, behaviour) for behaviour in self.default_faults() for protocol in PROTOCOLS for rank in (0, 3)]
        honest, outcomes = {}, set()
        for protocol, rank, behaviour in sample(cases, 5):
            with self.subTest(protocol=protocol, rank=rank, **behaviour):
                if protocol not in honest:
                    honest[protocol] = self.simulate(consensus(protocol, requests=20, stop_at="2s"))
                attack = {**behaviour, "agents": f"replica[{rank}]", "until": "1900ms"}
                run = self.simulate(consensus(protocol, attack, requests=20, stop_at="2s"))

                is_idle = bool(run.advisories("idle_behaviour"))
                self.assertEqual(wire(honest[protocol], rank) == wire(run, rank), is_idle)
                outcomes.add(is_idle)
        self.assertEqual({False, True}, outcomes)

    def test_nothing_is_decided_if_all_replicas_withhold_their_votes(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                run = self.simulate(consensus(protocol, fault("withhold_votes", 0, 1, 2, 3), stop_at="10s"))
                self.assertEqual([], run.records("decided"))
                self.assertEqual([], run.advisories("idle_behaviour"))

    def test_hidden_votes_reach_only_the_confidant_in_any_message(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                open_votes = self.simulate(consensus(protocol, fault("withhold_votes", 1, 2), stop_at="5s"))
                kinds = {each["record"]["message"] for each in open_votes.records("fault_injected")}
                run = self.simulate(consensus(protocol, fault("hidden_lock", 1, 2, confidant="replica[0]"), stop_at="5s"))

                # A block of Mysticeti is a vote unless it has a slot.
                receivers = {to for _, to, body in run.copies(1) for part in parts(body)
                             if part.get("name") in kinds and not part.get("slot") and part.get("signature", {}).get("signer") == 1}
                self.assertLessEqual(receivers, {0})
                self.assertTrue(kinds and run.records("fault_injected"))

    def test_more_than_f_replicas_with_two_instances_fork(self):
        for protocol in BYZANTINE:
            leader = self.first_leader(protocol)
            for behaviour in ("twins", "two_faced"):
                with self.subTest(protocol=protocol, behaviour=behaviour):
                    attacks = (fault(behaviour, *sorted([leader, other])) for other in range(4) if other != leader)
                    runs = (self.simulate(consensus(protocol, attack, requests=8, every="100ms", stop_at="5s"), trace=False)
                            for attack in attacks)
                    self.assertTrue(any("agreement" in run.violated() for run in runs))

    def test_twins_fork_in_either_of_two_periods(self):
        for first, second in (("0s", "4s"), ("4s", "0s")):
            with self.subTest(first=first):
                attacks = [fault("twins", 0, 1, **{"from": start, "lasts": "1s"}) for start in (first, second)]
                run = self.simulate(consensus("pbft", *attacks, requests=8, every="100ms", stop_at="5s"), trace=False)
                self.assertIn("agreement", run.violated())

    def test_two_instances_of_the_leader_make_only_that_replica_byzantine(self):
        for protocol in BYZANTINE:
            for behaviour in ("twins", "two_faced"):
                with self.subTest(protocol=protocol, behaviour=behaviour):
                    run = self.simulate(consensus(protocol, {"behaviour": behaviour, "agents": "replica[leader]", "from": "300ms"}))
                    [report] = run.records("fault_injected")
                    self.assertGreaterEqual(report["t"], 300 * MS)
                    self.assertEqual("pass", run.result["verdict"])

    def test_twins_that_propose_one_value_get_a_note(self):
        run = self.simulate(consensus("pbft", fault("twins", 0, 1), clients=1), trace=False)
        self.assertEqual(1, len(run.advisories("no_equivocation")))

    def test_the_instances_of_an_origin_broadcast_different_values(self):
        for behaviour in ("twins", "two_faced"):
            with self.subTest(behaviour):
                run = self.simulate({"faults": [fault(behaviour, 0, 1)], "agents": [
                    {"group": "replica", "count": 4, "stack": ["bracha"], "workload": {"requests": 1}}]})
                values = {each["record"]["digest"] for each in run.records("broadcast_delivered")
                          if each["agent"] > 1 and each["record"]["origin"] == 0}
                self.assertEqual(2, len(values))

    def test_a_late_vote_leaves_near_the_leader_timeout(self):
        for protocol in PROTOCOLS:
            [described] = self.explained(protocol)
            [option] = {each["name"] for each in described["options"]} & {"timeout", "view_timeout", "election_timeout"}
            with self.subTest(protocol):
                content = consensus(protocol, fault("late_votes", 0, 1, 2, 3), clients=1, requests=1, stop_at="30s")
                content["agents"][0][protocol] = {option: "4s"}
                run = self.simulate(content)

                held = run.records("fault_injected")[0]
                left = next(each for each in run.sent(held["agent"]) if each["t"] > held["t"] + 100 * MS
                            and each["kind"] == held["record"]["message"])
                longest_ms = 4000 if protocol in BYZANTINE else 8000  # Raft adds a random spread.
                self.assertTrue(3900 <= (left["t"] - held["t"]) / MS <= longest_ms, (held, left))

    def test_a_starving_leader_is_never_the_first_to_propose_its_victims_request(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                leader = self.first_leader(protocol)
                run = self.simulate(consensus(protocol, fault("starve", leader, victims=["client[0]"]), clients=1, requests=1))

                # A request that waits is attached to a message in the field `request`, and a proposed one is in a list.
                proposers = [each["agent"] for each in run.sent() for part in parts(each.get("body"))
                             if any(isinstance(request, dict) for request in part.get("requests", []))]
                self.assertNotEqual(leader, proposers[0])
                self.assertEqual("pass", run.result["verdict"])

    def test_a_forged_view_change_names_a_far_later_view(self):
        forged = set()
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                run = self.simulate(consensus(protocol, STALL, fault("forge_view_change", 1, 2), stop_at="4s"))
                views = [part[name] for each in run.sent(1) + run.sent(2) for part in parts(each.get("body"))
                         for name in ("view", "round", "term") if name in part]
                self.assertEqual(max(views) < 1000, bool(run.advisories("idle_behaviour")))
                forged |= {protocol} if max(views) >= 1000 else set()
        self.assertLessEqual({"pbft", "hotstuff", "simplex", "raft"}, forged)

    def test_a_replica_casts_no_vote_of_its_silent_views(self):
        run = self.simulate(consensus("simplex", fault("silent_views", 1, every=2, offset=1)))
        views = {each["body"]["view"] % 2 for each in run.sent(1) if each["kind"] in ("simplex_notarize", "simplex_finalize")}
        self.assertEqual({0}, views)

    def test_withholding_proposals_lets_the_replicas_own_views_time_out(self):
        attack = fault("withhold", 1, when={"role": "proposal"})
        run = self.simulate(consensus("simplex", attack))
        self.assertEqual([], [each for each in run.sent(1) if each["kind"] == "simplex_proposal"])
        self.assertTrue(run.records("phase_timed_out"))

    def test_ignoring_the_context_counts_only_with_an_invalid_request(self):
        for protocol in BYZANTINE:
            for payload, is_idle in (("100B", True), ("2kB", False)):
                with self.subTest(protocol=protocol, payload=payload):
                    content = consensus(protocol, fault("ignore_context", 0, 1, 2, 3), stop_at="3s")
                    content["agents"][0][protocol] = {"context": {"payload_max": {"bytes": "1kB"}}}
                    content["agents"][1]["workload"]["payload"] = payload
                    self.assertEqual(is_idle, bool(self.simulate(content, trace=False).advisories("idle_behaviour")))

    @in_both_sizes
    def test_two_of_seven_replicas_with_late_and_hidden_votes_stop_no_protocol(self):
        for protocol in BYZANTINE:
            for late, confidant, mute in [(6, 5, 2), *sample(itertools.permutations(range(7), 3), 70)]:
                with self.subTest(protocol=protocol, late=late, confidant=confidant, mute=mute):
                    attacks = (fault("late_votes", late), fault("withhold_votes", late, **{"except": [f"replica[{confidant}]"]}),
                               fault("withhold_votes", mute))
                    content = consensus(protocol, *attacks, count=7, clients=3, requests=10, stop_at="100s")
                    self.assertEqual("pass", self.simulate(content, trace=False).result["verdict"])

    def test_a_bid_in_rounds_is_neither_withdrawn_nor_held_back(self):
        for behaviour in ("withdraw_bids", "snipe"):
            for mechanism, is_idle in (("bertsekas", True), ("second_price", False)):
                with self.subTest(behaviour=behaviour, mechanism=mechanism):
                    run = self.simulate({"faults": [{"behaviour": behaviour, "agents": "bidder[0]"}], "agents": [
                        {"group": "auctioneer", "stack": ["auctioneer"], "auctioneer": {"mechanism": mechanism},
                         "workload": {"requests": 1}},
                        {"group": "bidder", "count": 4, "stack": ["bidder"]}]}, trace=False)
                    self.assertEqual(is_idle, bool(run.advisories("idle_behaviour")))

    def test_twins_outside_consensus_reach_each_other(self):
        run = self.simulate({"faults": [fault("twins", 0, 1)], "agents": [
            {"group": "replica", "count": 4, "stack": ["exactly_once", "fifo", "traffic"], "traffic": {"pattern": "all"},
             "workload": {"requests": 3, "every": "100ms"}}]})
        faces = {body["face"] for _, to, body in run.copies(0) if to == 1}
        self.assertEqual({0, 1}, faces)
        self.assertEqual([], run.violated())


class ShippedAttacks(AttackTest):
    @in_both_sizes
    def test_each_behaviour_changes_the_messages_that_arrive(self):
        def wire(content):
            run = self.simulate(content)
            return [sorted((time, to, json.dumps(body)) for time, to, body in run.copies(agent) if time < 3000 * MS)
                    for agent in range(int(content["agents"][0]["count"]))]

        for file in sample(sorted(PROJECT.glob("scenarios/byzantine/*.yaml")), 4):
            content = yaml.safe_load(file.read_text())
            attacked = wire(content)
            for attack in (each for each in content["faults"] if "behaviour" in each):
                with self.subTest(file.name, behaviour=attack["behaviour"]):
                    others = [each for each in content["faults"] if each is not attack]
                    self.assertTrue(attacked != wire({**content, "faults": others}))

    def test_the_impatient_replica_alone_asks_for_a_new_view(self):
        run = self.simulate((PROJECT / "scenarios/byzantine/impatient.yaml").read_text())
        self.assertEqual({2}, {each["agent"] for each in run.sent() if each["kind"] == "view_change"})

    def test_the_stale_view_change_is_sent_for_a_later_view(self):
        run = self.simulate((PROJECT / "scenarios/byzantine/stale_view_changes.yaml").read_text())
        views = [{each["body"]["view"] for each in run.sent(agent) if each["kind"] == "view_change"} for agent in (2, 3)]
        self.assertEqual([{1, 2}, {1}], views)


OWN_PROTOCOL = """
import conclave


@conclave.message(role="vote")
class Vote:
    number: int
    signature: conclave.Signature = None


@conclave.message
class Gossip:
    votes: list[Vote]


@conclave.protocol("gossiper")
class Gossiper(conclave.Agent):
    def on_start(self):
        vote = self.sign(Vote(1))
        self.broadcast(vote)
        self.broadcast(Gossip([vote]))


@conclave.behaviour("add")
class Add(conclave.Behaviour):
    amount: int = conclave.option(0, "further copies of each vote")

    def on_send(self, receivers, message):
        self.forward(Gossip(message.votes * (1 + self.amount)) if isinstance(message, Gossip) else message)


@conclave.behaviour("skip")
class Skip(conclave.Behaviour):
    def on_send(self, receivers, message):
        self.multicast([each for each in receivers if each != 2], message)


@conclave.behaviour("copy")
class Copy(conclave.Behaviour):
    def on_message(self, sender, message):
        self.deliver(sender, Gossip(message.votes) if isinstance(message, Gossip) else message)
"""


class OwnCode(AttackTest):
    def simulate_own(self, attack):
        self.write("own.py", OWN_PROTOCOL)
        return self.simulate({"python": ["own.py"], "faults": [attack], "stop_at": "1s",
                              "agents": [{"group": "replica", "count": 3, "stack": ["gossiper"]}]})

    def test_a_withheld_vote_does_not_leave_in_a_list(self):
        run = self.simulate_own(fault("withhold_votes", 0, **{"except": ["replica[1]"]}))
        self.assertEqual([1, 1], [to for _, to, _ in run.copies(0)])

    def test_a_behaviour_that_sends_an_equal_message_has_not_acted(self):
        for amount, is_idle in ((0, True), (1, False)):
            with self.subTest(amount=amount):
                run = self.simulate_own(fault("add", 0, amount=amount))
                self.assertEqual(is_idle, bool(run.advisories("idle_behaviour")))
                self.assertEqual(is_idle, run.result["metrics"]["faults"][0]["messages"] == 0)

    def test_only_the_copies_that_have_changed_are_counted(self):
        self.assertEqual(2, self.simulate_own(fault("skip", 0)).result["metrics"]["faults"][0]["messages"])
        self.assertEqual(0, self.simulate_own(fault("copy", 0)).result["metrics"]["faults"][0]["messages"])


if __name__ == "__main__":
    unittest.main()
