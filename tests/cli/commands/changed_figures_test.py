"""`conclave test` says what got worse, and `--tolerance` accepts everything else."""

import json
import re
import statistics
import subprocess
import unittest
from xml.etree import ElementTree

import yaml
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest

SLOW = SMALL.replace("500us", "650us")
JITTER = "faults: [{ link: jitter, mean: 1ms }]\n"
VOTE = "        self.broadcast(vote)\n"
HARMLESS = {
    "a renamed message": (r"\bVote\b", "Ballot"),
    "a further field": (r"(digest: conclave.Digest\n)", r"\1    flags: int = 0\n"),
    "a saved verification": (r"not self.verify\(proposal, self.leader\)", "(sender != self.id and \\g<0>)"),
    "reordered effects": (r"( +self.emit\(Proposed.*\n)(.*\n)", r"\2\1")}
HARMFUL = {
    r"median latency of requests.* got more than 10% worse": (re.escape(VOTE), 30 * "        self.sign(vote)\n" + VOTE),
    r"one: .*messages sent.* got more than 10% worse": (re.escape(VOTE), 2 * VOTE),
    r"completed requests: 50 → 40 \(-20%, worse\)": ("if self.id != self.leader", r"\g<0> or self.proposed == 40"),
    r"agreement: slot \d+: ": (r"byzantine_quorum\(len.*", r"\g<0> - 1")}


class GeneratedProject(CliTest):
    @in_both_sizes
    def test_the_documented_command_tells_harmless_changes_from_harmful_ones(self):
        command = re.search(r"`conclave (test [^`]*--tolerance[^`]*)`", (PROJECT / "docs/regression.md").read_text())[1].split()
        self.expect(OK, self.conclave("new", "protocol", "mine", "--python"))
        project = self.folder / "mine"
        for search in project.glob("scenarios/search*.yaml"):
            search.unlink()
        self.expect(OK, self.conclave("test", ".", "--strict", "--update", cwd=project))
        source = (project / "mine.py").read_text()
        for name, (pattern, replacement) in sample((HARMLESS | HARMFUL).items(), 4):
            with self.subTest(name):
                (project / "mine.py").write_text(re.sub(pattern, replacement, source))
                said = self.expect(OK if name in HARMLESS else CHECK_FAILED, self.conclave(*command, cwd=project)).stdout
                self.assertRegex(said, "mine.yaml: the fingerprint changed" if name in HARMLESS else name)


class Recorded(CliTest):
    def check(self, text, *options, code=OK):
        self.write("s.yaml", text)
        return self.expect(code, self.conclave("test", ".", *options)).stdout

    def record(self):
        return (self.folder / "expected.txt").read_text()

    def test_a_failure_and_an_update_list_the_largest_change_first(self):
        self.check(SMALL, "--update")
        for options, code in (([], CHECK_FAILED), (["--update"], OK)):
            self.assertRegex(self.check(SLOW.replace("requests: 3", "requests: 6"), *options, code=code),
                             r"(?s)messages sent: 87 → 174 \(\+100%, worse\)\s+completed requests: 3 → 6 \(\+100%, better\).*"
                             r"median latency of requests: 5\.\d+ ms → 6\.\d+ ms \(\+29\.\d%, worse\)")

    def test_equal_figures_are_called_equal(self):
        self.check(SMALL, "--update")
        for options, code in (([], CHECK_FAILED), (["--tolerance", "0%"], OK), (["--update"], OK)):
            self.assertIn("figures are equal", self.check(SMALL.replace("100ms", "100ms, start: 1ms"), *options, code=code))

    def test_the_tolerance_includes_its_bound_and_guards_an_update(self):
        self.check(SMALL.replace("requests: 3", "requests: 10"), "--update")
        before, fewer = self.record(), SMALL.replace("requests: 3", "requests: 7")
        self.check(fewer, "--tolerance", "30%")
        self.check(fewer, "--tolerance", "30%", "--decisions", code=CHECK_FAILED)
        self.assertIn("not recorded: completed requests", self.check(fewer, "--tolerance", "29.9%", "--update", code=CHECK_FAILED))
        self.assertEqual(before, self.record())
        for wrong in ("10", "0.1", "-1%", "nan%"):
            self.check(fewer, f"--tolerance={wrong}", code=USAGE)

    def test_a_record_without_figures_holds_but_tolerates_nothing(self):
        self.check(SMALL, "--update")
        self.write("expected.txt", re.sub("# s.yaml main figures.*\n", "", self.record()))
        self.assertNotIn("figures", self.check(SMALL))
        self.assertIn("warning: --tolerance has no figures", self.check(SMALL, "--tolerance", "50%"))
        self.assertIn("has no figures", self.check(SLOW, "--tolerance", "50%", code=CHECK_FAILED))

    def test_an_update_with_other_seeds_does_not_escape_the_tolerance(self):
        self.check(SMALL, "--update")
        before, options = self.record(), ("--update", "--tolerance", "10%", "--seeds", 2)
        self.assertIn("not recorded: the results changed", self.check(SLOW, *options, code=CHECK_FAILED))
        self.assertEqual(before, self.record())
        self.check(SMALL, *options)

    def test_damaged_figures_are_an_error(self):
        self.check(SMALL, "--update")
        whole = self.record()
        for old, new in (("}", ""), (": 87", ": -87"), ("p50_ns", "p5_ns"), ("1 seed", "a seed")):
            self.write("expected.txt", whole.replace(old, new))
            self.assertIn("expected.txt:6: error", self.expect(USAGE, self.conclave("test", ".")).stderr)
        self.check(SMALL, "--update")
        self.assertEqual(whole, self.record())

    def test_the_exact_test_compares_the_figures_of_further_seeds(self):
        self.check(SMALL + JITTER, "--update", "--seeds", 3)
        self.write("expected.txt", self.record().replace("[87, 0, 3]", "[86, 0, 3]"))
        for seeds in (3, 4):
            self.assertRegex(self.check(SMALL + JITTER, "--seeds", seeds, code=CHECK_FAILED), r"(?s)figures changed.*86 → 87")
        self.check(SMALL + JITTER, "--seeds", 3, "--decisions")
        self.check(SMALL + JITTER, "--seeds", 4, "--update")
        self.check(SMALL + JITTER, "--seeds", 3)

    def test_the_exact_test_compares_the_values_in_a_record_of_more_seeds(self):
        self.check(SMALL + JITTER, "--update", "--seeds", 3)
        self.check(SMALL + JITTER, "--seeds", 2)
        self.write("expected.txt", re.sub(r'(values of.*mean_ns": \[\d+), \d+', r"\1, 5", self.record()))
        self.check(SMALL + JITTER)
        self.assertIn("mean latency of requests with seed 8: 5 ns → ", self.check(SMALL + JITTER, "--seeds", 2, code=CHECK_FAILED))

    def test_strict_accepts_no_mean_beyond_the_tolerance(self):
        self.check(SMALL, "--update", "--seeds", 3)
        self.write("expected.txt", self.record().replace("[87, 0, 3]", "[70, 40, 3]"))
        self.assertIn("too noisy", self.check(SMALL, "--seeds", 3, "--tolerance", "10%"))
        self.assertRegex(self.check(SMALL, "--seeds", 3, "--tolerance", "10%", "--strict", code=CHECK_FAILED),
                         r"messages sent went from 70 to 87, .* record about \d+ seeds")
        self.check(SMALL, "--seeds", 3, "--tolerance", "30%", "--strict")

    def test_several_seeds_compare_their_means(self):
        self.check(SMALL + JITTER, "--update", "--seeds", 3)
        medians = [self.run_json("s.yaml", "--seed", seed)["performance"]["latency_ns"]["p50"] for seed in (7, 8, 9)]
        self.assertNotIn("wrote", self.check(SMALL + JITTER, "--update"))
        case, = json.loads(self.check(SLOW + JITTER, "--seeds", 3, "--tolerance", "50%", "--json"))["scenarios"]
        recorded = {each["name"]: each["recorded"] for each in case["changed_figures"]}
        self.assertEqual(round(statistics.mean(medians)), recorded["requests.p50_ns"])
        self.assertIn("no figures of 2 seeds", self.check(SLOW + JITTER, "--seeds", 2, "--tolerance", "50%", code=CHECK_FAILED))
        self.assertIn("figures of 3 seeds were outdated", self.check(SLOW + JITTER, "--update"))


class OutcomeFigures(CliTest):
    """The outcome changes no event, so only the figures can show an edit."""
    SHOP = """\
import conclave

@conclave.outcome("shop", figures={"profit": "higher"})
class Shop(conclave.Outcome):
    def results(self):
        return {"profit": %s}
"""

    def check(self, code, profit, *options):
        self.write("s.yaml", SMALL + "python: [shop.py]\n")
        self.write("shop.py", self.SHOP % profit)
        return self.expect(code, self.conclave("test", "s.yaml", *options)).stdout

    def test_a_lost_figure_is_beyond_any_tolerance(self):
        self.check(OK, 100, "--update")
        self.assertIn("no longer measured: outcome.shop.profit", self.check(CHECK_FAILED, None, "--tolerance", "10%"))

    def test_an_update_of_fewer_seeds_keeps_no_outdated_mean(self):
        self.check(OK, 5, "--update", "--seeds", 2)
        self.assertIn("figures of 2 seeds were outdated", self.check(OK, 100, "--update"))
        self.check(CHECK_FAILED, 10, "--seeds", 2, "--tolerance", "10%")


class Noise(CliTest):
    TEST = ("test", "--seeds", 20, "--tolerance", "10%", "--jobs", 1)

    def recorded_starter(self, family):
        self.expect(OK, self.conclave("new", "scenario", family))
        self.expect(OK, self.conclave(*self.TEST, f"{family}.yaml", "--update"))
        return (self.folder / f"{family}.yaml").read_text()

    @in_both_sizes
    def test_another_seed_alone_rarely_fails(self):
        for family in count(["consensus"], "consensus auction hierarchy delivery gossip coded membership models".split()):
            starter = self.recorded_starter(family)
            tests = [self.conclave(*self.TEST, self.write(f"{family}.yaml", f"{starter}seed: {41 + 20 * i}\n"))
                     for i in range(count(2, 20))]
            failures = [each.stdout for each in tests if each.returncode != OK]
            self.assertLessEqual(len(failures), count(0, 1), failures)
            if family == "consensus":
                self.assertRegex(tests[0].stdout, r"too noisy to judge at 10% with 20 seeds: .*\(about \d+ seeds would do\)")

    def test_a_few_seeds_in_one_mode_of_the_gap_fail_nothing(self):
        test = ("test", "auction.yaml", "--seeds", 5, "--tolerance", "10%", "--jobs", 1)
        self.expect(OK, self.conclave("new", "scenario", "auction"))
        self.expect(OK, self.conclave(*test, "--update"))
        starter = (self.folder / "auction.yaml").read_text()
        self.write("auction.yaml", starter + "seed: 11\n")
        self.expect(OK, self.conclave(*test))
        self.write("auction.yaml", starter.replace("200Mf", "266Mf"))
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave(*test)).stdout, "median latency.* got more than 10% worse")

    def test_a_steady_figure_fails_beside_noisy_ones(self):
        slower = self.recorded_starter("delivery").replace("latency: 10ms", "latency: 12.5ms") + "seed: 41\n"
        said = self.expect(CHECK_FAILED, self.conclave(*self.TEST, self.write("delivery.yaml", slower))).stdout
        self.assertRegex(said, "median latency of messages.* got more than 10% worse")

    def test_the_noise_is_that_of_the_t_distribution(self):
        self.expect(OK, self.conclave(*self.TEST, self.write("s.yaml", SMALL), "--update"))
        record = (self.folder / "expected.txt").read_text()
        self.write("expected.txt", record.replace("[87, 0, 20]", "[70, 40, 20]"))
        case, = json.loads(self.expect(OK, self.conclave(*self.TEST, "s.yaml", "--json")).stdout)["scenarios"]
        self.assertAlmostEqual(2.539 * 40 / 20**0.5, case["changed_figures"][0]["noise"], delta=0.01)  # 99%, 19 degrees of freedom
        self.assertIn("about 180 seeds", case["test_warnings"][0])  # 2.347 × 40 / √180 is just below 7


class SteadyRegression(CliTest):
    LOSSY = """\
platform: { star: { latency: 5ms } }
agents:
  - group: sensor
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 200ms, factor: 2 }
    traffic: { to: sink }
    workload: { requests: 50, every: 10s }
  - { group: sink, stack: [exactly_once, traffic] }
faults: [{ link: loss, probability: 20% }]
"""
    GOSSIP = """\
platform: { star: { latency: 10ms } }
agents:
  - { group: peer, count: 60, stack: [forward_once, gossip_peer], forward_once: { fanout: 2 }, gossip_peer: { messages: 3 } }
expect: { warnings: [incomplete_work] }
"""

    def check(self, code, scenario, seeds, *options):
        self.write("s.yaml", scenario)
        arguments = ("test", "s.yaml", "--seeds", seeds, "--strict", "--tolerance", "10%", "--jobs", 1, *options)
        return self.expect(code, self.conclave(*arguments)).stdout

    def test_seeds_that_differ_widely_are_compared_in_pairs(self):
        self.check(OK, self.LOSSY, 20, "--update")
        for timeout in ("260ms", "350ms"):
            self.assertRegex(self.check(CHECK_FAILED, self.LOSSY.replace("200ms", timeout), 20), "mean latency.* got more than")
        self.assertNotIn("mean latency of messages (", self.check(OK, self.LOSSY.replace("200ms", "205ms"), 20))

    def test_slower_gossip_fails_although_no_message_reaches_every_peer(self):
        self.assertNotIn("warning", self.check(OK, self.GOSSIP, 3, "--update"))
        said = self.check(CHECK_FAILED, self.GOSSIP.replace("10ms", "100ms"), 3)
        self.assertRegex(said, "mean latency of receipts.* got more than")
        self.assertRegex(said, "99th percentile latency of receipts.* got more than")

    def test_a_record_without_the_latency_of_receipts_holds(self):
        self.check(OK, self.GOSSIP, 3, "--update")
        record = (self.folder / "expected.txt").read_text()
        self.write("expected.txt", re.sub(r', "outcome.gossip.latency_ns.\w+": (\[.*?]|\d+)', "", record))
        self.assertNotIn("figures", self.check(OK, self.GOSSIP, 3))
        self.assertIn("only some of the main figures", self.check(OK, self.GOSSIP.replace("10ms", "20ms"), 3))

    def test_missed_peers_point_to_the_layer_and_the_receipts_rank_its_settings(self):
        self.assertRegex(self.run_json(self.write("s.yaml", self.GOSSIP))["causes"][0], r"missing.* \(`fanout`\)$")
        ring = self.GOSSIP.replace("forward_once: { fanout: 2 }", "overlay: { small_world: { degree: 2, rewire: 0% } }")
        causes = self.run_json(self.write("ring.yaml", ring + "faults: [{ link: loss, probability: 30% }]"), code=CHECK_FAILED)
        self.assertRegex(causes["causes"][0], r"missing, the first at peer\[\d+\]$")  # The loss explains it.
        self.expect(OK, self.conclave("sweep", "sensitivity", "s.yaml", "--plan", "-o", "plan.yaml"))
        self.assertIn("metric: gossip.latency_ns.mean", (self.folder / "plan.yaml").read_text())

    def test_a_warning_that_is_not_stated_is_counted(self):
        self.write("s.yaml", self.GOSSIP.split("expect")[0])
        self.assertIn("warning in 2 runs", self.expect(OK, self.conclave("test", "s.yaml", "--seeds", 2, "--update")).stdout)


class RareRegression(CliTest):
    """The crash hits the leader in 5 of the 20 seeds."""
    SCENARIO = """\
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 200ms } }
  - { group: client, stack: [consensus_client], consensus_client: { retry: 100ms }, workload: { rate: 5/s, duration: 2s } }
faults: [{ behaviour: crash, agents: replica, count: 1, at: 1s }]
"""

    def check(self, code, timeout, seeds, *options):
        self.write("s.yaml", self.SCENARIO.replace("200ms", timeout))
        return self.expect(code, self.conclave("test", "s.yaml", "--seeds", seeds, "--tolerance", "10%", "--jobs", 1, *options))

    def edit_record(self, pattern, replacement):
        self.write("expected.txt", re.sub(pattern, replacement, (self.folder / "expected.txt").read_text()))

    def test_it_is_not_its_own_noise_in_a_record_without_values(self):
        self.check(OK, "200ms", 20, "--update")
        self.edit_record("# s.yaml values of.*\n", "")
        self.assertRegex(self.check(CHECK_FAILED, "2s", 20).stdout, "mean latency.* got more than 10% worse")

    def test_few_seeds_fail_as_pairs_and_otherwise_ask_for_more(self):
        self.check(OK, "200ms", 6, "--update")
        self.assertRegex(self.check(CHECK_FAILED, "5s", 6).stdout, "mean latency.* got more than 10% worse")
        self.edit_record("# s.yaml values of.*\n", "")
        said = self.check(CHECK_FAILED, "5s", 6).stdout
        self.assertRegex(said, r"possible regression: .*mean latency of requests went from .* record about \d+ seeds")
        self.assertNotRegex(said, r"\d{5} seeds")

    def test_a_slight_shift_of_all_seeds_does_not_make_a_rare_event_a_regression(self):
        def check(code, faults, *options):
            self.write("s.yaml", f"""\
seed: 101
agents:
  - {{ group: replica, count: 4, stack: [pbft] }}
  - {{ group: client, stack: [consensus_client], workload: {{ requests: 4, every: 100ms }} }}
faults: [{faults}]
expect: {{ warnings: [optional idle_link_fault] }}
""")
            return self.expect(code, self.conclave("test", "s.yaml", "--seeds", 20, "--tolerance", "10%", *options)).stdout
        loss = "{ link: loss, probability: 1%, kinds: [request] }"
        check(OK, loss, "--update")
        # As the second fault, the loss has other draws, and now hits one seed.
        self.assertIn("possible regression", check(CHECK_FAILED, "{ link: slow, by: 1us, kinds: [reply] }, " + loss))
        # Without that shift, the other seeds are equal, just as after a regression.
        self.assertIn("through only a few seeds", check(CHECK_FAILED, "{ link: slow, by: 1us, kinds: [new_view] }, " + loss))
        self.assertRegex(check(CHECK_FAILED, "{ link: slow, by: 1ms, kinds: [reply] }, " + loss), "mean latency.* got more")

    def test_damaged_values_are_an_error(self):
        self.check(OK, "200ms", 2, "--update")
        self.edit_record('"first_seed": 1', '"first_seed": 1, "requests.completed": [1]')
        self.assertIn("expected.txt:8: error", self.check(USAGE, "200ms", 2).stderr)


class Formats(CliTest):
    def test_each_has_the_warnings_and_the_figures_as_text(self):
        name, idle = "a`|<b>&,%.yaml", "faults: [{ link: loss, probability: 0.001% }]\n"
        self.expect(OK, self.conclave("test", "--update", self.write(name, SMALL + idle)))
        warning, = self.run_json(self.write(name, SLOW + idle))["warnings"]
        done = self.expect(OK, self.conclave("test", name, "--decisions", "--tap", "--github", "--junit", "j.xml",
                                             environment={"GITHUB_STEP_SUMMARY": "summary.md"}))
        block = yaml.safe_load(done.stdout.split("  ---\n")[1].split("  ...\n")[0])
        self.assertEqual([{"message": warning}], block["warnings"])
        figure = block["figures"][0]["message"]
        self.assertRegex(figure, "(latency|service) of requests: ")
        self.expect(OK, subprocess.run(["prove", "--exec", "cat", str(self.write("out.tap", done.stdout))], capture_output=True))
        case = ElementTree.parse(self.folder / "j.xml").find(".//testcase")
        self.assertEqual((name, f"warning: {warning}\n"), (case.get("name"), case.findtext("system-err")))
        self.assertIn(figure, case.findtext("system-out"))
        place = "file=a`|<b>&%2C%25.yaml,title=conclave test%3A a`|<b>&%2C%25.yaml"
        self.assertIn(f"::warning {place}::{warning}\n::notice {place}::{figure.replace('%', '%25')}%0A", done.stderr)
        summary, cell = (self.folder / "summary.md").read_text(), r"| `` a`\|<b>&,%.yaml `` |"
        self.assertIn(f"{cell} `` {warning} `` |\n", summary)
        self.assertIn(f"{cell} median latency of requests | 5.", summary)


if __name__ == "__main__":
    unittest.main()
