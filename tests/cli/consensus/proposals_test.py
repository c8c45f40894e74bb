"""A group judges named proposals by their facts, and a refusal is an answer."""

import json
import unittest
from typing import Any

from allocation_support import notes
from consensus_protocols import STAKED, with_option
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

Json = dict[str, Any]
JUDGING = with_option("context")
BOARD = """
agents:
  - group: board
    count: 4
    stack: [pbft]
    pbft: { context: { facts: { missing_share: "<= 0.05", region: [eu, us] } } }
  - group: planner
    stack: [consensus_client]
    consensus_client:
      proposals:
        - { name: merge_customers, facts: { missing_share: 0.01, region: eu } }
        - { name: publish_forecast, facts: { missing_share: 0.2, region: eu } }
    workload: { requests: 2 }
"""
SIZES = """
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { payload_max: { bytes: 1kB } } } }
  - { group: small, stack: [consensus_client], workload: { requests: 3, payload: 100B } }
  - { group: large, stack: [consensus_client], workload: { requests: 1, payload: 5kB } }
"""
OWN_CONTEXT = """
import conclave
from conclave.consensus import DataContext, context


@context("review")
class Review(DataContext):
    trusted: str = conclave.option("", "the only valid proposal")

    def refusal(self, proposal):
        return None if proposal.name == self.trusted else f"{proposal.name} {proposal.facts}"
"""
REASON = "missing_share is 0.2, but must be <= 0.05"
CLIENT, CONTEXT, WORKLOAD = "agents.planner.consensus_client", "agents.board.pbft.context", "agents.planner.workload"


def column(result: Json, key: str) -> list[Any]:
    return [row[key] for row in result["outcome"]["consensus"]["proposals"]]


def states(result: Json) -> dict[str, str]:
    return {check["name"]: check["state"] for check in result["checks"]}


def byzantine(agents: str, more: str = "") -> str:
    return f"faults=[{{behaviour: ignore_context, agents: '{agents}', {more}}}]"


class BoardTest(CliTest):
    def simulate(self, *settings: str, protocol: str = "pbft", text: str = BOARD, code: int = OK) -> Json:
        file = self.write("s.yaml", text.replace("pbft", protocol))
        return self.run_json(file, "--strict", "--cause-runs=0", "--out=run", *(f"--set={each}" for each in settings), code=code)

    def error(self, *settings: str, text: str = BOARD) -> str:
        arguments = (f"--set={each}" for each in settings)
        return self.expect(USAGE, self.conclave("validate", self.write("s.yaml", text), *arguments)).stderr


class Answers(BoardTest):
    def test_each_protocol_decides_one_proposal_and_refuses_the_other(self) -> None:
        self.assertEqual(5, len(JUDGING))
        for protocol in JUDGING:
            with self.subTest(protocol):
                result = self.simulate(protocol=protocol)
                self.assertEqual(["merge_customers", "publish_forecast"], column(result, "name"))
                self.assertEqual([True, False], column(result, "consensus_reached"))
                self.assertEqual([None, REASON], column(result, "reason"))
                self.assertEqual([["board[0..3]"]] * 2, column(result, "participants"))
                self.assertEqual([1, 1], column(result, "confidence"))
                self.assertEqual([1, 1, 0], [result["work"]["requests"][key] for key in ("completed", "refused", "open")])
                self.assertLessEqual({"external_validity", "justified_refusal"}, set(states(result)))

    def test_the_summary_counts_them(self) -> None:
        summary = " ".join(self.expect(OK, self.conclave("run", self.write("s.yaml", BOARD))).stdout.split())
        self.assertIn("2 proposals: 1 decided, 1 refused", summary)
        self.assertIn(f"refused publish_forecast: {REASON}", summary)

    def test_a_refusal_frees_the_only_session_and_the_list_repeats(self) -> None:
        result = self.simulate(f"{CLIENT}.outstanding=1", f"{CLIENT}.closed_loop=true", f"{WORKLOAD}.requests=6")
        self.assertEqual(["decided", "refused"] * 3, column(result, "status"))

    def test_a_board_may_refuse_everything(self) -> None:
        for protocol in JUDGING:
            with self.subTest(protocol):
                result = self.simulate(f"{WORKLOAD}={{requests: 5, every: 1s}}", protocol=protocol,
                                       text=BOARD.replace("[eu, us]", "us"))
                self.assertEqual(["refused"] * 5, column(result, "status"))

    def test_lost_refusals_are_repeated(self) -> None:
        for protocol in JUDGING:
            with self.subTest(protocol):
                result = self.simulate("faults=[{link: loss, probability: 100%, kinds: [consensus_refusal], until: 1s}]",
                                       protocol=protocol)
                self.assertEqual(["decided", "refused"], column(result, "status"))
                self.assertGreater(result["sim_time_s"], 1)

    def test_refusals_do_not_hide_a_board_without_a_quorum(self) -> None:
        crash = "faults=[{behaviour: crash, agents: 'board[2..3]', at: 0s}]"
        self.assertEqual(["open", "refused"], column(self.simulate(crash, code=CHECK_FAILED), "status"))
        queued = self.simulate(crash, f"{CLIENT}.outstanding=1", code=CHECK_FAILED)
        self.assertEqual(["its round failed in prepare: timed out without a quorum", "its client never sent it"],
                         column(queued, "reason"))

    def test_a_request_without_a_proposal_is_refused_too(self) -> None:
        result = self.simulate(text=SIZES)
        self.assertEqual(1, result["work"]["requests"]["refused"])
        self.assertNotIn("proposals", result["outcome"]["consensus"])
        closed = self.simulate(*(f"agents.{group}.consensus_client.closed_loop=true" for group in ("small", "large")), text=SIZES)
        self.assertEqual(1, closed["work"]["requests"]["refused"])
        unanswered = self.simulate("agents.large.consensus_client.accept_refusals=false", text=SIZES, code=CHECK_FAILED)
        self.assertEqual("violated", states(unanswered)["progress"])

    def test_the_stored_scenario_repeats_the_run_and_the_facts_are_signed(self) -> None:
        fingerprint = self.simulate()["fingerprint"]
        self.assertEqual(fingerprint, self.run_json("run/scenario.yaml")["fingerprint"])
        self.assertNotEqual(fingerprint, self.simulate(text=BOARD.replace("0.01", "0.02"))["fingerprint"])

    def test_a_note_says_that_proposals_are_left_over(self) -> None:
        self.assertIn("offers only the first 1 of its 2 proposals", json.dumps(self.simulate(f"{WORKLOAD}.requests=1")))


class ByzantineReplicas(BoardTest):
    def test_the_leader_that_pushes_an_invalid_proposal_is_named_in_its_row(self) -> None:
        result = self.run_json(PROJECT / "scenarios/gallery/invalid_proposal.yaml", "--strict")
        self.assertEqual(["decided", "refused", "decided"], column(result, "status"))
        self.assertEqual([{"agent": "board[0]", "type": "invalid proposal"}], column(result, "byzantine_detected")[1])

    def test_one_replica_changes_no_answer(self) -> None:
        for protocol in JUDGING:
            with self.subTest(protocol):
                result = self.simulate(byzantine("board[0]", "refuse_valid: true"), f"{WORKLOAD}.requests=8", protocol=protocol)
                self.assertEqual(["decided", "refused"] * 4, column(result, "status"))
                self.assertIn("an invented objection", (self.folder / "run/trace.jsonl").read_text())
                detected = column(result, "byzantine_detected")[1::2]
                self.assertEqual({"board[0]"}, {each["agent"] for row in detected for each in row})

    def test_too_many_replicas_refuse_a_valid_proposal(self) -> None:
        result = self.simulate(byzantine("board[0..1]", "refuse_valid: true"), code=CHECK_FAILED)
        self.assertEqual("violated", states(result)["justified_refusal"])

    def test_refusals_count_by_stake(self) -> None:
        def run(agents: str, code: int) -> Json:
            return self.simulate("agents.board.stake=[40, 40, 10, 10]", byzantine(agents, "refuse_valid: true"),
                                 protocol=STAKED[0], code=code)
        self.assertEqual(["decided", "refused"], column(run("board[2..3]", OK), "status"))
        self.assertEqual("violated", states(run("board[0]", CHECK_FAILED))["justified_refusal"])


class Conditions(BoardTest):
    def test_each_form_accepts_and_refuses(self) -> None:
        forms = [("eu", "eu", "us"), ("[1, 2]", "2.0", "3"), ("'< 5'", "4.9", "5"), ("'>= -1.5'", "-1.5", "-2"), ("1..3", "3", "4"),
                 ("'<= 7%'", "0.07", "8%"), ("'< 1s'", "999ms", "1min"), ("'> 0'", "1kB", "0B"), ("true", "TRUE", "false"),
                 ("{value: 100, tolerance: 2%}", "98", "103"), ("'1.10'", "'1.10'", "'1.1'"), ("'< 5'", "1", "unknown"),
                 ("9007199254740993", "9007199254740993", "9007199254740992")]
        conditions, valid, invalid = (", ".join(f"f{i}: {form[part]}" for i, form in enumerate(forms)) for part in range(3))
        result = self.simulate(f"{CONTEXT}={{facts: {{{conditions}}}}}", f"{WORKLOAD}.requests=3",
                               f"{CLIENT}.proposals=[{{name: a, facts: {{{valid}}}}}, "
                               f"{{name: b, facts: {{{invalid}}}}}, {{name: c}}]")
        none, wrong, missing = column(result, "reason")
        self.assertIsNone(none)
        self.assertEqual(len(forms), wrong.count(", but must be "), wrong)
        self.assertIn("f1 is 3, but must be one of 1, 2;", wrong)
        self.assertIn("f0 is missing, but must be eu;", missing)
        self.assertEqual(result["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])

    def test_a_fact_that_no_proposal_has_is_an_error(self) -> None:
        error = self.error(text=BOARD.replace("region: [", "regoin: ["))
        self.assertIn("s.yaml:6:59: error: no proposal has the fact `regoin`", error)
        self.assertIn("did you mean `region`?", error)

    def test_a_condition_that_cannot_be_meant_is_an_error(self) -> None:
        for condition, message in (("'=< 1'", "no number, bound or range"), ("5..1", "an empty range"), ("[]", "allows no value"),
                                   ("'< 5ms'", "cannot be compared with"), ("0-1", "such as `1..5`"), ("true", "list the values"),
                                   ("['>= 0', '<= 1']", "allows every number"), ("'0.20'", "remove the quotes")):
            self.assertIn(message, self.error(f"{CONTEXT}.facts.missing_share={condition}"))
        self.assertIn("has no conditions", self.error(f"{CONTEXT}=facts"))
        self.assertIn("sends no reads", self.error(f"{CLIENT}.read_only=50%"))

    def test_a_context_in_python_gets_the_name_and_the_facts(self) -> None:
        self.write("review.py", OWN_CONTEXT)
        settings = ("python=[review.py]", f"{CONTEXT}={{review: {{trusted: a}}}}",
                    f"{CLIENT}.proposals=[{{name: a}}, {{name: b, facts: {{rows: 3, age: 500ms, new: true, by: eu, v: '1.10'}}}}]")
        self.assertEqual([None, "b {'rows': 3, 'age': 0.5, 'new': True, 'by': 'eu', 'v': '1.10'}"],
                         column(self.simulate(*settings), "reason"))
        self.write("review.py", OWN_CONTEXT.replace("None if", "True if"))
        self.assertIn("refusal() must return a reason", json.dumps(self.simulate(*settings, code=CHECK_FAILED)))


class Tables(BoardTest):
    def reasons(self, table: str, *settings: str, option: str = "p.csv") -> list[str | None]:
        self.write("p.csv", table)
        return column(self.simulate(f"{CLIENT}.proposals={option}", *settings), "reason")

    def test_a_table_gives_the_same_run_as_the_list(self) -> None:
        fingerprint = self.simulate()["fingerprint"]
        for table in ("name,missing_share,region\nmerge_customers,0.01,eu\npublish_forecast,0.2,eu",
                      "\ufeffPlans;;;\r\n;;;\r\nRegion;Name;Missing share;\r\neu;merge_customers;0,01;\r\n;;;\r\n"
                      "eu ;publish_forecast;0,20;\r\n;;;\r\n",
                      ',name,missing_share,region\n0,"merge_customers",1.00E-02,eu\n1,publish_forecast,0.2,eu\n',
                      "name\tmissing_share\tregion\nmerge_customers\t0.01\teu\npublish_forecast\t0.2\teu\n",
                      '[{"name": "merge_customers", "facts": {"missing_share": 0.01, "region": "eu"}},\n'
                      ' {"name": "publish_forecast", "facts": {"missing_share": 0.2, "region": "eu"}}]'):
            with self.subTest(table):
                self.write("p.csv", table)
                self.assertEqual(fingerprint, self.simulate(f"{CLIENT}.proposals=p.csv")["fingerprint"])

    def test_formatted_cells(self) -> None:
        context = f"{CONTEXT}={{facts: {{gaps: '< 5%', age: '< 1min', cost: '< 1500', ok: true, region: NA, rows: '> 1'}}}}"
        expected = [None, "gaps is 20%, but must be < 5%; age is 90s, but must be < 1min; cost is 2000.5, but must be < 1500; "
                          "ok is false, but must be true; region is missing, but must be NA; rows is missing, but must be > 1"]
        for table in ('Name,Gaps,Age (s),Cost,OK,Region,Rows,Due\n"a, b",1.5%,3,"$1,200.00",TRUE,NA,"12,000",3/4/2024\n'
                      'c,20.0%,90,"$2,000.50",FALSE,,n/a,3/5/2024\n',
                      "Name;Gaps (%);Age;Cost;OK;Region;Rows;Due\na;1,5;3 s;1.200,00\u00a0€;TRUE;NA;12.000;04.03.2024\n"
                      "c;20;90 s;2.000,50 €;FALSE;;-;05.03.2024\n"):
            with self.subTest(table):
                self.assertEqual(expected, self.reasons(table, context))

    def test_a_factor_of_money_multiplies(self) -> None:
        self.assertEqual([None, "cost is 2000, but must be < 1500"],
                         self.reasons("name,Cost (1000 EUR)\na,1.2\nb,2\n", f"{CONTEXT}={{facts: {{cost: '< 1500'}}}}"))

    def test_an_accounting_zero_may_precede_its_currency(self) -> None:
        context = f"{CONTEXT}={{facts: {{cost: '> 0'}}}}"
        self.assertEqual(self.reasons("name;cost\na;1.280,00 €\nb;0,00 €\n", context),
                         self.reasons("name;cost\na; 1.280,00 € \nb; -   € \n", context))

    def test_a_decimal_mark_that_contradicts_the_separator_is_noted(self) -> None:
        def noted(table: str) -> str:
            self.write("p.csv", table)
            return str(notes(self.simulate(f"{CLIENT}.proposals=p.csv", f"{CONTEXT}={{facts: {{cost: '> 1'}}}}"), "input_file"))

        self.assertIn("`12.000` is read as 12 and not as 12000, because the table also has `1.1`",
                      noted("Item;Name;Cost\n1.1;a;12.000 €\n1.2;b;300 €\n"))
        self.assertIn("`1.250` is read as 1250 and not as 1.25, because the table also has `1,2`",
                      noted('Zones,Name,Cost\n"1,2",a,1.250\n3,b,7\n'))
        self.assertNotIn("is read as", noted("Share;Name;Cost\n0,5;a;12.000 €\n0,7;b;300 €\n"))

    def mismatches(self, title: str, cells: str, condition: str, code: int) -> str:
        self.write("p.csv", f"name,{title}\n" + "".join(f"p{row},{cell}\n" for row, cell in enumerate(cells.split("|"))))
        settings = f"{CLIENT}.proposals=p.csv", f"{CONTEXT}={{facts: {{x: '{condition}'}}}}"
        if code == USAGE:
            return self.error(*settings)
        return " ".join(self.simulate(*settings)["warnings"])

    def test_another_unit_or_type_is_refused(self) -> None:
        for *case, advice in (("X (%)", "0.5|3|20", "<= 1", "both with `%`"), ("X (%)", "0.5|3|20", "<= 2", "both with `%`"),
                              ("X (%)", "0.2|3|60", "<= 0.5", "both with `%`"), ("x", "3%|20%", "<= 5", "both with `%`"),
                              ("x", "5 kg|50 kg", "<= 10", "plain numbers"),
                              ("x", "1.2k|3k", "<= 2000", "plain numbers"), ("x", "TRUE|FALSE", "Yes", "`true` or `false`"),
                              ("x", "10%|20%", "<= 5", "both with `%`"),
                              ("x", "5 kg|20|3", "<= 10", "plain numbers"), ("x", "5 kg|20 kg", "≤ 10 kg", "`<=`"),
                              ("x", "2025-01-10|2026-01-01", "2025-01-01..2025-06-30", "20250630")):
            with self.subTest(case):
                self.assertIn(advice, self.mismatches(*case, USAGE))

    def test_a_sound_condition_is_no_warning(self) -> None:
        for case in (("X (%)", "0.5|20", "<= 1%"), ("X (%)", "0|20", "> 0"), ("X (kg)", "5|50", "<= 10"), ("x", "20|30", "<= 10"),
                     ("x", "5|unknown", "<= 10"), ("x", "20250110|20260101", "20250101..20250630"), ("x", "v1..v2|v3", "v1..v2"),
                     ("x", "0.01|0", "<= 5%")):
            with self.subTest(case):
                self.assertEqual("", self.mismatches(*case, OK))

    def test_a_percentage_against_a_plain_number_is_refused_if_the_reading_matters(self) -> None:
        for case in (("x", "1%|20%", "<= 0.05"), ("x", "0.01|0.2", "<= 5%"), ("x", "0.97|0.99", ">= 95%"), ("x", "0|3|20", "<= 5%"),
                     ("x", "0%|1%|30%", "< 1"), ("x", "50|60|0", ">= 95%"), ("x", "0.5%|20%|150%", "<= 1")):
            with self.subTest(case):
                self.assertIn("1 means 100%", self.mismatches(*case, USAGE))

    def test_the_widest_spreadsheet_loads_and_a_wider_table_is_refused(self) -> None:
        def write_table(facts: int) -> None:
            self.write("p.csv", "name" + "".join(f",f{i}" for i in range(facts)) + f"\na{',1' * facts}\nb{',1' * (facts - 1)},2\n")

        write_table(16383)
        text = BOARD.replace('missing_share: "<= 0.05", region: [eu, us]', ", ".join(f"f{i}: 1" for i in range(16383)))
        self.assertEqual([None, "f16382 is 2, but must be 1"],
                         column(self.simulate(f"{CLIENT}.proposals=p.csv", text=text), "reason"))

        write_table(20000)
        self.assertIn("20001 columns, expected at most 20000", self.error(f"{CLIENT}.proposals=p.csv"))

    def test_the_accounting_format(self) -> None:
        self.assertEqual(["profit is -1200, but must be >= 0", None],
                         self.reasons('name,profit\na,"($1,200.00)"\nb,$-\n', f"{CONTEXT}={{facts: {{profit: '>= 0'}}}}"))

    def test_columns_and_rows_can_be_chosen(self) -> None:
        option = "{file: p.csv, columns: {name: Plan, missing_share: Gaps}, where: {region: eu}}"
        self.assertEqual([None, REASON], self.reasons("Plan,Gaps,Region\na,0,eu\nb,0,us\nc,0.2,eu\n", option=option))

    def test_a_table_without_numbers(self) -> None:
        self.assertEqual([None, "field is name, but must be price"],
                         self.reasons("name,field\na,price\nb,name\n", f"{CONTEXT}={{facts: {{field: price}}}}"))

    def test_errors_name_their_cell(self) -> None:
        for table, message in (("name,region\na,#REF!\n", "error of a spreadsheet formula"), ("plan,x\na,1\n", "name: TITLE"),
                               ("name,x\na,1\n,2\n", "the row has no `name`"), ("name,x,X\na,1,2\n", "second column"),
                               ("name,x\na,$1\nb,2 €\n", "one currency"), ("name,x\na,1\nb,2\nTotal,3\n", "holds the sums")):
            with self.subTest(table):
                self.write("p.csv", table)
                self.assertRegex(self.error(f"{CLIENT}.proposals=p.csv"), f"(?s)p.csv.*{message}")


if __name__ == "__main__":
    unittest.main()
