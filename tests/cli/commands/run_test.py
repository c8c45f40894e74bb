"""conclave run: exit codes, the run folder, `--json`, and fingerprints that are equal wherever a run is repeated."""

import json
import os
import shlex
import statistics
import unittest

from support import CHECK_FAILED, OK, PBFT_4, PROJECT, SMALL, USAGE, CliTest

FOLDER = ["metrics.json", "outcome.json", "scenario.yaml", "verdict.json"]
CONTRACT = {"scenario", "seed", "version", "fingerprint", "verdict", "checks", "sim_time_s", "wall_time_s", "metrics",
            "outcome"}


class ExitCode(CliTest):
    def test_all_checks_hold(self):
        result = self.expect(OK, self.conclave("run", self.write("small.yaml")))
        self.assertIn("PASS", result.stdout)
        self.assertEqual("", result.stderr)

    def test_a_check_fails(self):
        scenario = self.write("small.yaml")
        report = self.run_json(scenario, "--set", "checks[3].progress.within=1us", code=CHECK_FAILED)
        self.assertEqual("fail", report["verdict"])
        self.assertEqual(["progress"], [check["name"] for check in report["checks"] if check["verdict"] == "fail"])
        text = self.expect(CHECK_FAILED, self.conclave("run", scenario, "--set", "checks[3].progress.within=1us"))
        self.assertIn("FAIL", text.stdout)
        self.assertIn("✘ progress", text.stdout)

    def test_more_silent_replicas_than_bearable_leave_nothing_to_judge(self):
        silent = "faults: [{ behaviour: silent, agents: 'replica[2..3]' }]\n"
        report = self.run_json(self.write("small.yaml", SMALL + silent), code=CHECK_FAILED)
        for check in report["checks"][:3]:
            self.assertEqual(("vacuous", 0), (check["state"], check["judged"]), check)
            self.assertIn("nothing was judged", check["detail"])
        self.assertEqual(("fail", 3), (report["checks"][3]["verdict"], report["checks"][3]["judged"]))

    def test_nothing_to_judge_passes_where_it_is_expected(self):
        scenario = SMALL.replace(", { progress: { within: 1s } }", "") + (
            "promised_checks: false\n"
            "faults: [{ behaviour: silent, agents: 'replica[2..3]' }]\n"
            "expect: { checks: { agreement: untested, validity: untested, integrity: untested } }\n")
        report = self.run_json(self.write("small.yaml", scenario))
        self.assertEqual(["pass"] * 3, [check["verdict"] for check in report["checks"]])
        self.assertIn("nothing was judged", report["checks"][0]["detail"])
        self.run_json(self.write("small.yaml", scenario.replace("validity: untested, ", "")), code=CHECK_FAILED)

    def test_a_checker_that_is_about_nobody_is_refused(self):
        scenario = SMALL.replace("progress: { within: 1s }", "progress: { within: 1s } }, { fifo_order: {}")
        refusal = self.expect(USAGE, self.conclave("run", self.write("small.yaml", scenario)))
        self.assertIn("`fifo_order` can judge nothing", refusal.stderr)

    def test_a_failed_check_leaves_a_whole_folder(self):
        self.run_json(self.write("small.yaml"), "--set", "checks[3].progress.within=1us", "--out", "out",
                      code=CHECK_FAILED)
        self.assertEqual("fail", json.loads((self.folder / "out/verdict.json").read_text())["verdict"])

    def test_somebody_still_computes_at_the_end(self):
        job = PROJECT / "scenarios/hierarchy/cycles.yaml"
        result = self.conclave("run", job, "--set", "stop_at=700ms", "--set", "checks=[]", "--no-trace")
        self.assertIn("untested: no job has ended", self.expect(CHECK_FAILED, result).stdout)


class StandardInput(CliTest):
    def test_gives_what_the_file_gives(self):
        report = self.run_json("-", "--seed", 5, input=SMALL)
        self.assertEqual(str(self.folder / "results/stdin-5"), report["results"])
        self.assertEqual(self.run_json(self.write("small.yaml"), "--seed", 5)["fingerprint"], report["fingerprint"])
        self.expect(OK, self.conclave("validate", "-", input=SMALL))

    def test_with_a_mistake(self):
        for text, message in ((SMALL.replace("stop_at", "stpo_at"), "stdin:7:1: error"), ("", "stdin")):
            self.assertIn(message, self.expect(USAGE, self.conclave("run", "-", input=text)).stderr)


class Seeds(CliTest):
    """`--seeds N`: one scenario again and again, and what the runs have in common."""

    JITTER = SMALL + "faults: [{ link: jitter, mean: 1ms }]\n"

    def seeds(self, scenario, *arguments, code=OK):
        return json.loads(self.expect(code, self.conclave("run", self.write("small.yaml", scenario), "--seeds", 6,
                                                          "--json", *arguments)).stdout)

    def test_means_are_those_of_the_single_runs(self):
        found = self.seeds(self.JITTER, "--seed", 11)
        self.assertEqual((6, 6, 11, False), (found["runs"], found["passed"], found["first_seed"], found["all_equal"]))
        each = [self.run_json(self.folder / "small.yaml", "--seed", seed)["sim_time_s"] for seed in range(11, 17)]
        time = found["numbers"]["sim_time_s"]
        self.assertAlmostEqual(sum(each) / 6, time["mean"])
        self.assertEqual((min(each), max(each), 6), (time["least"], time["most"], time["runs"]))
        deviation = statistics.stdev(each)
        self.assertAlmostEqual(2.570582 * deviation / 6 ** 0.5, time["half_width"], places=5)

    def test_says_when_nothing_is_random(self):
        self.assertTrue(self.seeds(SMALL)["all_equal"])
        text = self.expect(OK, self.conclave("run", "small.yaml", "--seeds", 3)).stdout
        self.assertIn("nothing in this scenario is random", text)

    def test_a_failure_has_its_command(self):
        found = self.seeds(self.JITTER, "--set", "checks[3].progress.within=1us", code=CHECK_FAILED)
        self.assertEqual((0, 6), (found["passed"], len(found["failed"])))
        self.assertEqual("progress", found["failed"][0]["checks"][0]["name"])
        again = self.conclave(*shlex.split(found["failed"][5]["repeat"])[1:])
        self.expect(CHECK_FAILED, again)

    def test_writes_no_results(self):
        self.seeds(SMALL)
        self.assertEqual(["small.yaml"], os.listdir(self.folder))
        refused = self.conclave("run", "small.yaml", "--seeds", 3, "--out", "here")
        self.assertIn("--out", self.expect(USAGE, refused).stderr)


class FaultsThatNeverStrike(CliTest):
    """A fault that hits nothing has tested nothing: the verdict names it, and what is sent instead."""

    def warnings(self, fault, protocol="pbft", code=CHECK_FAILED):
        scenario = SMALL.replace("stack: [pbft]", f"stack: [{protocol}]") + f"faults: [{fault}]\n"
        return self.run_json(self.write("small.yaml", scenario), code=code)["warnings"]

    def test_a_link_fault_about_another_protocols_votes(self):
        [warning] = self.warnings("{ link: loss, kinds: [prepare] }", "tendermint")
        self.assertIn("never triggered: no agent sent `prepare` (here that is `tendermint_vote`)", warning)

    def test_a_behaviour_whose_time_never_comes(self):
        [warning] = self.warnings("{ behaviour: silent, agents: 'replica[3]', from: 9s }")
        self.assertIn("`behaviour: silent` of replica[3] never triggered", warning)

    def test_two_instances_trigger_when_their_period_begins(self):
        for behaviour in ("twins", "two_faced"):
            with self.subTest(behaviour):
                self.assertEqual([], self.warnings(f"{{ behaviour: {behaviour}, agents: 'replica[3]', from: 1ms }}", code=OK))
                [warning] = self.warnings(f"{{ behaviour: {behaviour}, agents: 'replica[3]', from: 9s }}")
                self.assertIn("never triggered", warning)

    def test_a_fault_that_strikes_is_not_named(self):
        self.assertEqual([], self.warnings("{ behaviour: silent, agents: 'replica[3]' }", code=OK))
        self.assertEqual([], self.warnings("{ link: reorder, spread: 1ms, kinds: [prepare] }", code=OK))


class RunFolder(CliTest):
    def test_holds_the_results(self):
        report = self.run_json(self.write("small.yaml"), "--out", "out")
        out = self.folder / "out"
        self.assertEqual(sorted([*FOLDER, "ladder.json", "trace.jsonl", "work_units.csv"]), self.files(out))
        self.assertEqual(str(out), report["results"])
        self.assertEqual(report["metrics"], json.loads((out / "metrics.json").read_text()))
        self.assertEqual(report["outcome"], json.loads((out / "outcome.json").read_text()))
        verdict = json.loads((out / "verdict.json").read_text())
        self.assertEqual({"consensus": "3 of 3 slots decided"}, verdict.pop("summaries"))
        self.assertEqual({"name", "utilisation"}, set(verdict.pop("busiest_resources")[0]))
        self.assertIn("requests", verdict.pop("slowest_paths"))
        self.assertEqual(verdict, {key: report[key] for key in verdict})
        for line in (out / "trace.jsonl").read_text().splitlines():
            json.loads(line)

    def test_keeps_names_as_people_write_them(self):
        report = self.run_json(self.write("small.yaml"), "--out", "Münster 東京")
        self.assertEqual("Münster 東京", report["results"].rsplit("/")[-1])

    def test_is_named_after_scenario_and_seed_by_default(self):
        self.expect(OK, self.conclave("run", self.write("small.yaml"), "--seed", 5))
        self.assertIn("results/small-5/verdict.json", self.files())

    def test_is_another_for_other_changes(self):
        self.write("small.yaml")
        folders = []
        for changes in ([], ["stop_at=9s"], ["stop_at=8s"], ["stop_at=9s"], ["stop_at=9s", "heal_at=1s"]):
            options = [word for change in changes for word in ("--set", change)]
            folders.append(self.run_json(*options, "small.yaml")["results"])  # options may stand before the file
        self.assertEqual(str(self.folder / "results/small-7"), folders[0])
        self.assertEqual(folders[1], folders[3])
        self.assertEqual(4, len(set(folders)))
        for folder in folders:
            self.assertTrue((self.folder / folder / "verdict.json").exists())

    def test_without_trace(self):
        self.run_json(self.write("small.yaml"), "--out", "out", "--no-trace")
        self.assertEqual(FOLDER, self.files(self.folder / "out"))

    def test_compressed(self):
        self.run_json(self.write("small.yaml"), "--out", "out", "--compress")
        self.assertEqual(sorted([*FOLDER, "ladder.json", "trace.jsonl.zst", "work_units.csv"]), self.files(self.folder / "out"))
        self.assertEqual(b"\x28\xb5\x2f\xfd", (self.folder / "out/trace.jsonl.zst").read_bytes()[:4])

    def test_a_second_run_replaces_the_first(self):
        scenario = self.write("small.yaml")
        self.run_json(scenario, "--out", "out")
        self.run_json(scenario, "--out", "out", "--no-trace", "--seed", 8)
        self.assertEqual(FOLDER, self.files(self.folder / "out"))
        self.assertEqual(8, json.loads((self.folder / "out/verdict.json").read_text())["seed"])
        self.assertEqual(["out", "small.yaml"], sorted(os.listdir(self.folder)))

    def test_holds_the_same_bytes_for_the_same_run(self):
        scenario = self.write("small.yaml")
        self.run_json(scenario, "--out", "a")
        self.run_json(scenario, "--out", "b")
        for name in self.files(self.folder / "a"):
            self.assertEqual((self.folder / "a" / name).read_bytes(), (self.folder / "b" / name).read_bytes(), name)


class Json(CliTest):
    def test_is_one_object_with_the_keys_of_the_contract(self):
        result = self.expect(OK, self.conclave("run", self.write("small.yaml"), "--json"))
        self.assertEqual("", result.stderr)
        report, end = json.JSONDecoder().raw_decode(result.stdout)
        self.assertEqual("\n", result.stdout[end:])
        self.assertLessEqual(CONTRACT, report.keys())
        self.assertEqual("pass", report["verdict"])
        self.assertEqual(7, report["seed"])
        self.assertRegex(report["fingerprint"], "^[0-9a-f]{32}$")
        promised = ["total_order", "certificates", "belief", "durability", "accountability"]
        self.assertEqual(["agreement", "validity", "integrity", "progress", *promised],
                         [check["name"] for check in report["checks"]])
        for check in report["checks"]:
            optional = {"reworded"} if check["name"] in promised else set()
            self.assertEqual({"name", "verdict", "detail", "judged", "cases", "state", "kind", "values"}, check.keys() - optional)
            self.assertGreater(check["judged"], 0)
        self.assertGreater(report["sim_time_s"], 0.2)
        self.assertGreater(report["wall_time_s"], 0)

    def test_a_failed_check_leads_to_its_events_in_the_trace(self):
        report = self.run_json(self.write("small.yaml"), "--set", "checks[3].progress.within=1us", "--out", "out",
                               code=CHECK_FAILED)
        subject = report["checks"][3]["subject"]
        self.assertEqual((["client[0]"], 1), (subject["agents"], subject["request"]))
        [place] = subject["events"]
        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        [event] = [event for event in events if place.items() <= event.items()]
        self.assertEqual(("request_issued", 1), (event["record"]["name"], event["record"]["request"]))

    def test_metrics_count_messages(self):
        metrics = self.run_json(self.write("small.yaml"))["metrics"]
        # Per request: 1 request, 3 pre-prepares, 3 * 3 prepares, 4 * 3 commits, 4 replies.
        self.assertEqual({"request": 3, "pre_prepare": 9, "prepare": 27, "commit": 36, "reply": 12},
                         metrics["messages_by_kind"])
        self.assertEqual(87, metrics["messages_sent"])
        self.assertEqual(87, metrics["messages_delivered"])
        self.assertEqual(0, metrics["messages_dropped"])
        self.assertGreater(metrics["bytes_sent"], 0)
        self.assertEqual(87, metrics["latency_ns"]["count"])

    def test_outcome_tells_the_rounds(self):
        outcome = self.run_json(self.write("small.yaml"))["outcome"]["consensus"]
        self.assertEqual(3, outcome["rounds_decided"])
        self.assertLessEqual({"round_id", "proposal", "participants", "consensus_reached", "decision",
                              "byzantine_detected", "confidence", "view", "latency_ns"}, outcome["rounds"][0].keys())


class Fingerprint(CliTest):
    def test_does_not_hang_on_what_is_written(self):
        scenario = self.write("small.yaml")
        ways = [[], ["--no-trace"], ["--compress"], ["--out", "elsewhere"]]
        self.assertEqual(1, len({self.run_json(scenario, *way)["fingerprint"] for way in ways}))

    def test_does_not_hang_on_the_working_folder(self):
        (self.folder / "deep/down").mkdir(parents=True)
        here = self.run_json(PBFT_4)
        there = self.run_json(os.path.relpath(PBFT_4, self.folder / "deep/down"), cwd=self.folder / "deep/down")
        self.assertEqual(here["fingerprint"], there["fingerprint"])

    def test_hangs_on_the_seed(self):
        scenario = self.write("small.yaml")
        same, other = self.run_json(scenario, "--seed", 7), self.run_json(scenario, "--seed", 8)
        self.assertEqual(self.run_json(scenario)["fingerprint"], same["fingerprint"])
        self.assertNotEqual(same["fingerprint"], other["fingerprint"])
        self.assertEqual(8, other["seed"])

    def test_of_decisions_does_not_hang_on_times(self):
        scenario = self.write("small.yaml")
        now, later = self.run_json(scenario), self.run_json(scenario, "--set", "platform.star.latency=510us")
        self.assertNotEqual(now["fingerprint"], later["fingerprint"])
        self.assertEqual(now["decisions_fingerprint"], later["decisions_fingerprint"])
        other = self.run_json(scenario, "--set", "agents.client.workload.requests=4")
        self.assertNotEqual(now["decisions_fingerprint"], other["decisions_fingerprint"])

    def test_hangs_on_what_is_set(self):
        scenario = self.write("small.yaml")
        changed = self.run_json(scenario, "--set", "agents.replica.count=7", "--set", "platform.star.hosts=8")
        self.assertNotEqual(self.run_json(scenario)["fingerprint"], changed["fingerprint"])
        self.assertEqual(["replica[0..6]"], changed["outcome"]["consensus"]["rounds"][0]["participants"])


class ResolvedScenario(CliTest):
    """scenario.yaml in the run folder repeats the run, changes of the command line included."""

    def repeat(self, *arguments):
        first = self.run_json(*arguments, "--out", "first", code=None)
        again = self.run_json("scenario.yaml", "--out", "again", cwd=self.folder / "first", code=None)
        self.assertEqual(first["fingerprint"], again["fingerprint"])
        elsewhere = self.run_json("first/scenario.yaml", "--out", "elsewhere", code=None)
        self.assertEqual(first["fingerprint"], elsewhere["fingerprint"])
        self.assertEqual((self.folder / "first/scenario.yaml").read_bytes(),
                         (self.folder / "elsewhere/scenario.yaml").read_bytes())

    def test_repeats_a_run(self):
        self.repeat(PBFT_4)

    def test_repeats_a_run_with_changes(self):
        self.repeat(PBFT_4, "--seed", 99, "--set", "agents.replica.handling=5us", "--set", "stop_at=2s")

    def test_repeats_a_run_on_a_platform_file_named_relatively(self):
        scenario = PROJECT / "scenarios/consensus/pbft_wan_5_regions.yaml"
        self.assertIn("../../platforms", scenario.read_text())
        self.repeat(scenario)

    def expect(self, code, result):
        # The runs repeated here may fail their checks: that is not what is tested.
        if code is None:
            self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
            return result
        return super().expect(code, result)


if __name__ == "__main__":
    unittest.main()
