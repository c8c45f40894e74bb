"""An organisation chart that the scenario gives: its known answers, its recovery and its errors."""

import json
import random
import unittest

from allocation_support import AllocationTest, notes, short_hierarchy
from sizes import count, in_both_sizes
from support import USAGE

UNEQUAL = {0: [1, 2], 1: [3], 2: [4, 5, 6, 7, 8]}
TWO_TEAMS = {0: [1, 3, 4], 3: [2, 6, 8], 4: [5, 7]}
LEADERS = {"profiles": [{"first": 5, "abilities": [60, 100]}, {"first": 7, "abilities": [90, 100]}]}


def as_chart(teams):
    return [{"manager": manager, "reports": reports} for manager, reports in sorted(teams.items())]


def charted(teams, job, options=None, **sections):
    members = 1 + sum(map(len, teams.values()))
    job = {"tasks": job, "work": "1Gf"} if isinstance(job, int) else job
    return short_hierarchy(members, {"chart": as_chart(teams), "speculate": False, **(options or {})}, job, {"requests": 1},
                           **sections)


def crash(member, lasts=None, at="1500ms", **more):
    kind = {"behaviour": "crash_recover", "lasts": lasts} if lasts else {"behaviour": "crash"}
    return {**kind, "agents": f"member[{member}]", "at": at, **more}


class GivenChart(AllocationTest):
    def outcome(self, document, teams, seconds=None):
        outcome = self.run_document(document)["outcome"]["hierarchy"]
        self.assertEqual(as_chart(teams), outcome["structure"]["teams"])
        if seconds:
            self.assertAlmostEqual(seconds, outcome["jobs"][0]["measured"]["makespan_ns"] / 1e9, delta=0.05)
        return outcome

    def test_unequal_teams(self):
        structure = self.outcome(charted(UNEQUAL, 24), UNEQUAL, 4)["structure"]
        self.assertEqual("given", structure["structure"])
        self.assertRegex(structure["quicker"], r"^flat: 3")

    def test_each_level_of_a_chain_costs_a_round_trip(self):
        chain = {0: [2], 2: [1], 1: [3]}
        self.outcome(charted(chain, 1, platform={"star": {"latency": "25ms"}}), chain, 1.3)

    def test_specialists_stay_in_their_teams(self):
        teams = {0: [1, 2], 1: [3, 4], 2: [5, 6]}
        options = {"roles": [{"skill": "research"}, {"skill": "write"}],
                   "profiles": [{"first": 3, "count": 2, "abilities": [70, 90, 0]},
                                {"first": 5, "count": 2, "abilities": [70, 0, 90]}]}
        graph = 4 * [{"skill": "research", "work": "1Gf"}] + 2 * [{"skill": "write", "work": "1Gf", "after": [0, 1, 2, 3]}]
        self.outcome(charted(teams, {"graph": graph}, options), teams, 3)

    def test_a_failed_manager_is_replaced_by_its_best_leader(self):
        self.outcome(charted(TWO_TEAMS, 24, LEADERS, faults=[crash(4)]), {0: [1, 3, 7], 3: [2, 6, 8], 7: [5]}, 5)

    def test_a_member_that_returns_gets_its_place_back(self):
        for member in 4, 6:
            for lasts in "100ms", "1500ms":
                for state in "kept", "lost":
                    with self.subTest(member=member, lasts=lasts, state=state):
                        self.outcome(charted(TWO_TEAMS, 48, LEADERS, faults=[crash(member, lasts, state=state)]), TWO_TEAMS)

    def test_an_elected_worker_takes_the_top(self):
        self.outcome(charted(TWO_TEAMS, 24, faults=[crash(0)]), {2: [1, 3, 4], 3: [6, 8], 4: [5, 7]}, 5)

    def test_the_former_root_gets_its_place_back(self):
        for election in "lease", "bully", "ring":
            for state in "kept", "lost":
                with self.subTest(election=election, state=state):
                    document = charted(TWO_TEAMS, 48, {"election": election}, faults=[crash(0, "2s", state=state)],
                                       checks=["tree", "completion", {"role_holder": {"exclusive": True}}])
                    self.outcome(document, TWO_TEAMS)

    def test_a_dismissed_manager_returns_as_a_worker(self):
        options = {**LEADERS, "enforce_deadlines": True, "probation": "1s"}
        document = charted(TWO_TEAMS, {"tasks": 900, "work": "100Mf"}, options,
                           faults=[{"behaviour": "hoard", "agents": "member[4]"}])
        self.outcome(document, {0: [1, 3, 7], 3: [2, 6, 8], 7: [4, 5]})

    def test_neither_a_fast_host_nor_an_overload_changes_the_chart(self):
        flat = {0: list(range(1, 60))}
        document = charted(flat, 118, {"message_cost": "100us", "calm": "2s", "timeout": "2s", "lease": "3s",
                                       "heartbeat": "100ms"})
        document["agents"][0].update(handling="1500us", host_speed=["2Gf"] + 59 * ["1Gf"])
        self.assertEqual(0, self.outcome(document, flat)["reorganisations"])

    @in_both_sizes
    def test_random_trees_form_and_return_after_faults(self):
        for seed in range(count(6, 100)):
            draw, teams = random.Random(seed), {}
            order = [0, *draw.sample(range(1, 10), 9)]
            for place in range(1, 10):
                teams.setdefault(order[draw.randrange(place)], []).append(order[place])
            teams = {manager: sorted(reports) for manager, reports in teams.items()}
            down = [draw.randrange(3), *draw.sample(range(3, 10), 2)]
            faults = [crash(each, f"{draw.randint(100, 2500)}ms", f"{draw.randint(200, 2000)}ms",
                            state=draw.choice(["kept", "lost"])) for each in down]

            with self.subTest(seed=seed):
                self.outcome(charted(teams, 10), teams)
                self.outcome(charted(teams, 80, faults=faults), teams)

    def test_a_designed_structure_can_be_given_as_a_chart(self):
        document = short_hierarchy(13, {"span": 3}, {"tasks": 18, "work": "1Gf"}, {"requests": 1})
        teams = {each["manager"]: each["reports"]
                 for each in self.run_document(document)["outcome"]["hierarchy"]["structure"]["teams"]}
        self.assertEqual([3, 3, 3, 3], [len(reports) for reports in teams.values()])
        self.outcome(charted(teams, 18), teams, 2)

    def test_another_structure_ignores_the_chart(self):
        report = self.run_document(charted(UNEQUAL, 24, {"structure": "best"}))
        self.assertEqual(as_chart({0: list(range(1, 9))}), report["outcome"]["hierarchy"]["structure"]["teams"])
        self.assertIn("chart` has no effect with `structure: best`", notes(report, "no_effect")[0]["text"])

    def test_errors_name_the_member(self):
        for options, text in (({"chart": as_chart({0: [1, 2], 1: "2..3"})}, "gives member 2 two managers, 0 and 1"),
                              ({"chart": as_chart({0: [1], 2: [3], 3: [2]})}, "member 2 is above itself"),
                              ({"chart": as_chart({0: [1, 3]})}, "gives member 2 no manager"),
                              ({"chart": as_chart({0: "1..4"})}, "names member 4"),
                              ({"chart": as_chart({1: [0, 2, 3]})}, "puts member 0 below member 1"),
                              ({"chart": as_chart({0: "1.."}), "span": 2}, "has no `span`"),
                              ({"chart": as_chart({0: "1.."}), "staffing": "fewest"}, "keeps no spares"),
                              ({"structure": "given"}, "needs a `chart`")):
            with self.subTest(text):
                file = self.write("a.yaml", json.dumps(short_hierarchy(4, options, {"tasks": 1}, {"requests": 1})))
                self.assertIn(text, self.expect(USAGE, self.conclave("run", file)).stderr)


if __name__ == "__main__":
    unittest.main()
