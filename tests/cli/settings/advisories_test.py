"""Verdicts, warnings and notes have kinds and values; names that refer to nothing and settings without effect are reported."""

import json
import re
import sqlite3
import unittest

from model_support import client, model, provider, scenario
from source_tree import module_path
from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest
from sweep_support import Sweeps

ROLES = [{"skill": "build"}, {"skill": "review"}]


def hierarchy(job, member=None, cores=1, **sections):
    return {"seed": 3, "platform": {"star": {"hosts": 5, "cores": cores}}, "crypto": {"signatures": "modelled"}, "stop_at": "3s",
            "agents": [{"group": "member", "count": 4, "stack": ["hierarchy_member"], "hierarchy_member": member or {}},
                       {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": job},
                        "workload": {"requests": 1}}],
            "checks": ["completion"], **sections}


class Advised(CliTest):
    def report(self, document, *arguments, code=OK):
        self.write("s.yaml", document if isinstance(document, str) else json.dumps(document))
        report = self.run_json("s.yaml", "--no-trace", "--cause-runs=0", *arguments, code=code)
        self.assertEqual(report["warnings"] + report["notes"], [each["text"] for each in report["advisories"]])
        return report

    def advice(self, kind, document, *arguments, code=OK):
        """The level and the values of each advisory of that kind."""
        return [(each["level"], each["values"]) for each in self.report(document, *arguments, code=code)["advisories"]
                if each["kind"] == kind]

    def error(self, document):
        self.write("s.yaml", document if isinstance(document, str) else json.dumps(document))
        return self.expect(USAGE, self.conclave("run", "s.yaml")).stderr


class Source(unittest.TestCase):
    def test_no_built_in_warning_or_note_is_a_bare_text(self):
        bare = re.compile(r"diagnostics_?\.(warn|note)\(\s*(fmt::|std::|\"[^\"]* )"
                          r"|(report|result|scenario)(?:\.advisories)?\.(warnings|notes)\.(push|emplace)_back\(\s*(fmt::|\"[^\"]* )"
                          r"|std::vector<std::string> (warnings|notes)\([^)]*\) const override(?! \{ return \{\}; \})")
        # DataFiles gives a kind to the texts in the report of a file that has been read. A sweep prints those of its references.
        found = [f"{file.relative_to(PROJECT)}: {match[0]}" for file in sorted((PROJECT / "src").rglob("*.[ch]pp"))
                 for match in bare.finditer(file.read_text(encoding="utf-8"))
                 if match[3] != "report" or not module_path(file).startswith(("scenario/", "import/", "sweep/"))]
        self.assertEqual([], found, "give each a kind, and list it in src/simulator/scenario/expectations/advisory_kinds.cpp")


class Verdicts(Advised):
    def test_a_check_holds_or_is_vacuous_or_names_its_failure(self):
        self.assertEqual({"holds"}, {check["kind"] for check in self.report(SMALL)["checks"]})
        crash = 'faults: [{ behaviour: crash, agents: "replica[0..1]", at: 0s }]\n'
        checks = self.report(SMALL + crash, "--strict", "--set", "checks=[agreement, deadlock]", code=CHECK_FAILED)["checks"]
        self.assertEqual([("vacuous", 0), ("warnings", 1)], [(checks[i]["kind"], checks[i]["judged"]) for i in (0, -1)])
        self.assertEqual("incomplete_work", checks[-1]["values"]["first"])

    def test_budgets_and_limits_that_do_not_exist_are_vacuous(self):
        document = scenario(provider(), client(), checks=["model_budgets", "model_limits"], promised_checks=False)
        self.assertEqual([("fail", "vacuous", 0)] * 2, [(each["verdict"], each["kind"], each["judged"])
                                                        for each in self.report(document, code=CHECK_FAILED)["checks"]])

    def test_an_upper_bound_holds_without_cases(self):
        report = self.report(hierarchy({"tasks": 2}, checks=["supervision", "reorganisations"]), "--strict")
        self.assertEqual([("pass", "holds", 0)] * 2,
                         [(each["verdict"], each["kind"], each["judged"]) for each in report["checks"][:2]])


class Names(Advised):
    def test_a_skill_must_be_a_role(self):
        task = {"name": "t", "skill": "reveiw"}
        for job in ({"tasks": 2, "review": {"skill": "reveiw"}}, {"graph": [task]}, {"graph": [{"review": {"skill": "reveiw"}}]},
                    {"tasks": 1, "creates": [{"type": "t"}], "types": [{**task, "creates": []}]}):
            with self.subTest(job):
                self.assertRegex(self.error(hierarchy(job, {"roles": ROLES})), "(?s)skill `reveiw`.*did you mean `review`")
        self.assertEqual([], self.report(hierarchy({"tasks": 2, "review": {"skill": "review"}}, {"roles": ROLES}))["advisories"])
        self.assertEqual([("note", {"option": "agents.owner.job_owner.job"})],
                         self.advice("no_effect", hierarchy({"graph": [task]})))

    def test_a_workflow_may_have_skills_without_roles_but_no_misspelt_role(self):
        self.write("w.dax", '<adag><job id="a" name="build" runtime="0.01"/><job id="b" name="review" runtime="0.01"/></adag>')
        self.report(hierarchy({"file": "w.dax"}, {"roles": [{"skill": "build"}]}))
        self.assertIn("skill `review`", self.error(hierarchy({"file": "w.dax"}, {"roles": [ROLES[0], {"skill": "reveiw"}]})))

    def test_exclusive_roles(self):
        for role, nearest in (("review", []), ("reveiw", ["review"])):
            document = hierarchy({"tasks": 4, "kinds": 2}, {"roles": ROLES},
                                 checks=[{"capacity": {"exclusive": [["build", role]]}}])
            found = self.advice("unknown_name", document, code=CHECK_FAILED if nearest else OK)
            self.assertEqual([("warning", name) for name in nearest], [(level, values["nearest"]) for level, values in found])

    def test_keys_in_the_messages_of_programs_are_no_fields(self):
        result = self.expect(OK, self.conclave("validate", PROJECT / "scenarios/programs/liar.yaml"))
        self.assertEqual("", result.stderr)

    def test_fields_and_phases_of_faults(self):
        fields = SMALL + 'faults: [{ behaviour: equivocate, agents: "replica[3]", fields: [view, digset] }]\n'
        self.assertRegex(self.error(fields), "(?s)field `digset`.*did you mean `digest`")

        twin = 'behaviour: second_self, agents: "replica[3]", misses: [{ when: { phase: NAME } }], tells: [{}]'
        for fault, wrong, right in ((twin, "comit", "commit"),
                                    ("link: loss, probability: 1%, when: { phase: NAME }", "prepar", "prepare")):
            with self.subTest(fault):
                document = SMALL + f"faults: [{{ {fault} }}]\n"
                [(level, values)] = self.advice("unknown_name", document.replace("NAME", wrong), code=CHECK_FAILED)
                self.assertEqual(("warning", wrong, right), (level, values["name"], values["nearest"]))
                self.assertEqual([], self.advice("unknown_name", document.replace("NAME", right)))


class Settings(Advised):
    def unused(self, document):
        found = self.advice("no_effect", document, "--strict")
        return [values["option"].split(".", 3)[3] for _, values in found]

    def test_options_of_models(self):
        free = {"input": 1, "output": 2}
        idle = model(prices={**free, "cached_input": 0.5}, false_acceptance="10%", false_rejection={"default": "0%", "": "5%"})
        self.assertEqual(["retry_after", "models.false_acceptance", "models.false_rejection",
                          "models.prices.cached_input", "models"],
                         self.unused(scenario(provider(idle, model("spare"), retry_after=True), client())))
        used = model(prices={**free, "cached_input": 0.5}, limits={"requests": 10})
        user = client(caller={"fallbacks": [{"model": "spare"}]}, calls={"cached_tokens": 10})
        self.assertEqual([], self.unused(scenario(provider(used, model("spare"), retry_after=True), user)))

    def test_variation_beside_actual_work(self):
        fixed, varied = {"actual_work": "1Mf"}, {"variation": {"distribution": "exponential"}}
        self.assertEqual(["job"], self.unused(hierarchy({"graph": [{**fixed, **varied}]})))
        self.assertEqual(["job"], self.unused(hierarchy({"graph": [fixed], **varied})))
        self.assertEqual([], self.unused(hierarchy({"graph": [fixed, {}], **varied})))

    def test_cores(self):
        job = {"tasks": 2}
        for choice in (True, False):
            self.assertEqual([], self.report(hierarchy(job, {"all_cores": choice}, cores=8))["advisories"])

    def test_a_bid_window_that_bidders_outlast(self):
        for window, levels in (("100ms", ["note"]), ("400ms", [])):
            document = {"seed": 1, "platform": {"star": {"hosts": 11}}, "stop_at": "5s", "agents": [
                {"group": "buyer", "count": 1, "stack": ["auctioneer"], "auctioneer": {"bid_window": window},
                 "workload": {"requests": 1}},
                {"group": "bidder", "count": 10, "stack": ["bidder"], "bidder": {"thinking": "300ms"}}]}
            self.assertEqual(levels, [level for level, _ in self.advice("timer_too_short", document)])


class Commands(Sweeps):
    def test_a_sweep_counts_warnings_by_kind_and_opens_a_database_without_kinds(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\nrepetitions: 2\nset: { checks: [] }\n"
                                 "parameters: [{ grid: { agents.replica.pbft.view_timeout: [1us, 2us, 3us] } }]\n")
        self.write("tiny.yaml", SMALL.replace("stop_at: 10s", "stop_at: 100us"))
        self.assertRegex(self.run_sweep().stdout, r"6 +timer_too_short, for example: .* is 1us")
        self.assertEqual([6], [each["runs"] for each in self.status()["warning_kinds"] if each["kind"] == "timer_too_short"])
        rows = [json.loads(line) for line in self.export("results/sweep.sqlite", "--format", "jsonl").splitlines()]
        self.assertEqual([1000, 1000, 2000, 2000, 3000, 3000], [row["advisories"][0]["values"]["value_ns"] for row in rows])

        database = sqlite3.connect(self.folder / "results/sweep.sqlite")
        database.execute("DROP TABLE run_advisories")
        database.close()
        by_text = [each for each in self.status()["warning_kinds"] if "view_timeout" in each["example"]]
        self.assertEqual([("other", 2)] * 3, [(each["kind"], each["runs"]) for each in by_text])
        self.run_sweep("--force")
        self.assertIn("timer_too_short", [each["kind"] for each in self.status()["warning_kinds"]])

    def test_an_extension_does_not_choose_the_format(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\n")
        self.run_sweep()
        for command, right, wrong, content in ((["sweep", "export"], "o.csv", "o.xlsx", "CSV"),
                                               (["report"], "o.html", "o.txt", "HTML")):
            self.assertEqual("", self.expect(OK, self.conclave(*command, "sweep.yaml", "-o", right)).stderr)
            self.assertIn(f"{wrong} holds {content}", self.expect(OK, self.conclave(*command, "sweep.yaml", "-o", wrong)).stderr)

    def test_a_precision_is_a_fraction(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\nmetrics: { sent: metrics.messages_sent }\n"
                                 "until: { metric: sent, rel_ci: 5, max: 10 }\n")
        self.assertRegex(self.run_sweep(code=USAGE).stderr, r"sweep.yaml:3:32: error")

    def test_validate_takes_overrides(self):
        self.expect(OK, self.conclave("validate", "tiny.yaml", "--set", "agents.replica.count=7"))
        misspelt = self.expect(USAGE, self.conclave("validate", "tiny.yaml", "--set", "agents.replica.cuont=7"))
        self.assertIn("did you mean `count`", misspelt.stderr)
        self.expect(USAGE, self.conclave("validate", "sweep.yaml", "--set", "seed=1"))

    def test_table_points_to_the_units_of_work(self):
        self.run_json("tiny.yaml", "--out", "run")
        self.assertIn("work_units.csv", self.expect(USAGE, self.conclave("table", "run", "requests")).stderr)


if __name__ == "__main__":
    unittest.main()
