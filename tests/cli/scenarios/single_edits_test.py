"""One edit to a short scenario needs no second one, and no hint changes what the edit means."""

import re
import unittest

from support import OK, USAGE, CliTest

MARKET = """\
agents:
  - { group: bidder, count: 4, stack: [bidder] }
  - { group: seller, stack: [auctioneer], workload: { requests: 3 } }
"""
TEAM = """\
agents:
  - { group: member, count: 3, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1 } }, workload: { requests: 1, start: 1s } }
"""
PIPELINE = TEAM.replace("[hierarchy_member]", "[committed, auctioned, hierarchy_member], committed: { messages: [award] }") + """\
  - { group: contractor, count: 3, stack: [committed, bidder], committed: { messages: [award] } }
  - { group: replica, count: 4, stack: [pbft] }
"""
JOB = "agents.owner.job_owner.job"


class SingleEdits(CliTest):
    def arguments(self, text, settings):
        return [self.write("s.yaml", text), *(f"--set={each}" for each in settings)]

    def fingerprint(self, text, *settings):
        return self.run_json(*self.arguments(text, settings))["fingerprint"]

    def errors(self, text, *settings):
        return self.expect(USAGE, self.conclave("validate", *self.arguments(text, settings))).stderr

    def test_a_score_auction_chooses_its_scoring(self):
        for name in "first_score", "second_score":
            mechanism, scoring = f"agents.seller.auctioneer.mechanism={name}", "agents.seller.auctioneer.scoring="
            self.assertEqual(self.fingerprint(MARKET, mechanism, scoring + "quasi_linear"), self.fingerprint(MARKET, mechanism))
            self.assertIn("expected `quasi_linear`", self.errors(MARKET, mechanism, scoring + "weighted_sum"))

    def test_the_layers_of_a_pipeline_need_no_empty_section(self):
        sections = ["agents.member.auctioned.auctioneer={bidders: contractor}", "agents.member.committed.consensus_client={}",
                    "agents.contractor.committed.consensus_client={}"]
        self.assertEqual(self.fingerprint(PIPELINE, *sections), self.fingerprint(PIPELINE))

    def test_the_hint_for_a_task_in_seconds_gives_a_task_of_that_length(self):
        for mistake, platform in (("duration=20s", "{star: {}}"), ("work=20s", "{cluster: {speed: 2.5Gf}}"),
                                  ("seconds=20", "{file: platforms/wan_5_regions.xml}")):
            with self.subTest(mistake):
                work = re.search(r"with `work: (\w+)`", self.errors(TEAM, f"platform={platform}", f"{JOB}.{mistake}"))[1]
                report = self.run_json(*self.arguments(TEAM, [f"platform={platform}", f"{JOB}.work={work}"]))
                self.assertAlmostEqual(20, sum(host["computing_ns"] for host in report["metrics"]["hosts"]) / 1e9, places=5)
        self.assertIn("with `operations: 500Mf`", self.errors(MARKET, "agents.seller.auctioneer.tasks=[{duration: 500ms}]"))

    def test_the_hint_for_a_task_in_seconds_follows_host_speed(self) -> None:
        self.assertIn("with `work: 250Mf`", self.errors(TEAM, "agents.member.host_speed=250Mf", f"{JOB}.duration=1s"))
        errors = self.errors(TEAM, "agents.member.host_speed=[1Gf, 2Gf, 3Gf]", f"{JOB}.duration=1s")
        self.assertIn("depends on `host_speed`", errors)
        self.assertNotIn("replace", errors)

    def test_no_key_is_moved_to_another_meaning(self):
        for text, mistake in ((TEAM, f"{JOB}.count=60"), (TEAM, f"{JOB}.payload=1kB"),
                              (TEAM, "agents.owner.job_owner.duration=2s"),
                              (MARKET, "agents.seller.auctioneer.tasks=[{count: 60}]"), (MARKET, "agents.seller.requests=9")):
            with self.subTest(mistake):
                self.assertNotIn("replace", self.errors(text, mistake))
        for text, group in (TEAM, "member"), (MARKET, "bidder"):
            self.assertIn("with `host_speed: 2Gf`", self.errors(text, f"agents.{group}.speed=2Gf"))
        self.assertIn("with `tasks: 60`", self.errors(TEAM.replace("tasks: 1", "count: 60")))

    def test_anchors_under_a_key_of_their_own(self):
        anchored = "x-load: &load { requests: 3 }\n" + MARKET.replace("{ requests: 3 }", "*load")
        self.write("base.yaml", anchored)
        self.assertEqual({self.fingerprint(MARKET)}, {self.fingerprint(anchored), self.fingerprint("include: base.yaml")})
        self.assertIn("`x-defaults`", self.errors(anchored.replace("x-load", "defaults")))
        self.assertIn("unknown key `x-load`", self.errors(anchored, "x-load.requests=5"))

    def test_an_unlabelled_latency_table_says_how_it_was_read(self):
        for corner, is_noted in ("from/to", True), ("", True), ("RTT", False), ("one-way", False):
            self.write("zones.csv", f"{corner},west,east\nwest,0,40\neast,40,0\n")
            notes = self.run_json(*self.arguments(MARKET, ["platform={regions: {file: zones.csv}}"]), "--strict")["notes"]
            self.assertEqual(is_noted, any("read as round trips" in note for note in notes), notes)

    def test_virtual_environments_are_not_tested(self):
        self.write("s.yaml", MARKET)
        self.write("results/kept.yaml", MARKET)
        self.expect(OK, self.conclave("test", ".", "--update"))
        for name in "venv/pyvenv.cfg", "venv/lib/shipped.yaml", "env/conda-meta/history", "env/shipped.yaml":
            self.write(name, MARKET)
        self.assertIn("2 passed", self.expect(OK, self.conclave("test", ".", "--strict")).stdout)


if __name__ == "__main__":
    unittest.main()
