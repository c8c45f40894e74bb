"""Files mean what other programs take them to mean: aliases in YAML, and the numbers of columns in tables."""

import json
import unittest

import yaml

from support import OK, PROJECT, CliTest

ALIASES = (PROJECT / "tests/campaigns/fuzz/scenarios/aliases.yaml").read_text()
JOBS = """\
seed: 1
platform: { star: { hosts: 3, cores: 4 } }
agents:
  - { group: member, count: 2, stack: [hierarchy_member], hierarchy_member: { all_cores: true } }
  - group: owner
    count: 1
    stack: [job_owner]
    workload: { replay: { file: jobs.csv, columns: COLUMNS } }
stop_at: 30s
"""


class Aliases(CliTest):
    def fingerprint(self, text, *options):
        return self.run_json(self.write("scenario.yaml", text), "--no-trace", *options)["fingerprint"]

    def test_a_scenario_equals_its_expansion_by_pyyaml(self):
        expanded = self.fingerprint(json.dumps(yaml.safe_load(ALIASES)))
        dumped = yaml.safe_dump(yaml.safe_load(ALIASES))
        self.assertIn("*id001", dumped)
        self.write("base.yaml", ALIASES)
        for text in (ALIASES, dumped, "include: base.yaml\n"):
            self.assertEqual(expanded, self.fingerprint(text))

    def test_an_override_changes_only_the_place_that_it_names(self):
        for position, group in enumerate("ab"):
            expanded = json.loads(json.dumps(yaml.safe_load(ALIASES)))
            expanded["agents"][position]["workload"]["requests"] = 7
            self.assertEqual(self.fingerprint(json.dumps(expanded)),
                             self.fingerprint(ALIASES, "--set", f"agents.{group}.workload.requests=7"))

    def test_a_misspelt_alias_gets_the_nearest_anchor(self):
        result = self.conclave("run", self.write("scenario.yaml", ALIASES.replace("*stack", "*stak")))
        self.assertRegex(self.expect(2, result).stderr, r"(?s)scenario.yaml:6:31: .*`&stak`.*did you mean `stack`")


class ColumnNumbers(CliTest):
    def scenario(self, table, columns="{ time: 2, run_time: 3, cores: 4 }"):
        self.write("jobs.csv", table)
        return self.write("scenario.yaml", JOBS.replace("COLUMNS", columns))

    def test_a_cell_that_equals_the_number_is_no_title(self):
        rows = "101,0,1,2\n102,5,1,4\n103,10,1,4\n"
        by_title = self.run_json(self.scenario("a,b,c,d\n" + rows, "{ time: b, run_time: c, cores: d }"))["fingerprint"]
        for header in ("", "a,b,c,d\n"):
            self.assertEqual(by_title, self.run_json(self.scenario(header + rows))["fingerprint"])

    def test_the_numbered_titles_of_pandas_get_a_note(self):
        result = self.expect(OK, self.conclave("run", self.scenario("0,1,2,3\n101,5,1,2\n")))
        self.assertIn("counts from 0 like a header", " ".join((result.stdout + result.stderr).split()))


class TypedUnits(CliTest):
    STAFFED = """\
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { staffing: fewest } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 10, work: 1Gf }, deadline: 5s }, workload: { requests: 1 } }
faults: [{ link: loss, probability: 5% }]
"""

    def test_a_probability_may_have_spaces(self):
        written = [self.STAFFED.replace("5%", each) for each in ("5%", "5 %", "1 / 20")]
        self.assertEqual(1, len({self.run_json(self.write("s.yaml", text))["fingerprint"] for text in written}))

    def test_an_unreadable_value_is_not_reported_as_absent(self):
        def errors(deadline):
            result = self.conclave("validate", self.write("s.yaml", self.STAFFED.replace(", deadline: 5s", deadline)))
            return [line for line in self.expect(2, result).stderr.splitlines() if " error: " in line]
        self.assertRegex("|".join(errors(", deadline: 5 seconds")), r"^[^|]*unknown unit `seconds`$")
        self.assertRegex("|".join(errors("")), r"^[^|]*needs a deadline[^|]*$")


if __name__ == "__main__":
    unittest.main()
