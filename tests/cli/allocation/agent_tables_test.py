"""Tables about the same bidders: their labels, empty rows, percentages, and qualities outside the criterion's range."""

import json
import re
import unittest

from support import USAGE, CliTest

MARKET = """\
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      records: per_task
      tasks: [{ name: translate, reserve: 60 }, { name: summarise, reserve: 60 }]
    workload: { requests: 4, every: 1s }
  - { group: bidder, count: 3, stack: [bidder], bidder: OPTIONS }
"""
HEADER = "model,translate,summarise\n"
COSTS = HEADER + "small,15,15\nmedium,20,20\nlarge,25,25\n"
QUALITIES = HEADER + "small,0.3,0.35\nmedium,0.6,0.65\nlarge,0.9,0.95\n"
RANKED = HEADER + "large,0.9,0.95\nsmall,0.3,0.35\nmedium,0.6,0.65\n"


def relabelled(table: str, *labels: str) -> str:
    for old, new in zip(("model", "small", "medium", "large"), labels):
        table = table.replace(old, new)
    return table


def with_column(table: str, *cells: str) -> str:
    return "".join(f"{cell},{line}\n" for cell, line in zip(cells, table.splitlines()))


def with_index(table: str) -> str:
    return with_column(table, "", "0", "1", "2")


def with_labels_last(table: str) -> str:
    return re.sub(r"(?m)^(.*?),(.*)$", r"\2,\1", table)


class AgentTables(CliTest):
    def scenario(self, **tables: str) -> str:
        for option, text in tables.items():
            self.write(f"{option}.txt", text)
        return str(self.write("s.yaml", MARKET.replace("OPTIONS", json.dumps({option: f"{option}.txt" for option in tables}))))

    def fingerprint(self, **tables: str) -> str:
        return self.run_json(self.scenario(**tables), "--strict")["fingerprint"]

    def error(self, **tables: str) -> str:
        return self.expect(USAGE, self.conclave("validate", self.scenario(**tables))).stderr

    def test_rows_are_matched_by_their_labels(self) -> None:
        expected = self.fingerprint(costs=COSTS, qualities=QUALITIES)
        agents, ids = ("agent", "bidder[0]", "bidder[1]", "bidder[2]"), ("id", "1", "2", "3")
        for costs, qualities in (
                (COSTS, RANKED),
                (with_index(COSTS), with_index(RANKED)),
                (relabelled(COSTS, *ids), relabelled(RANKED, *ids)),
                (relabelled(COSTS, *ids), relabelled(QUALITIES, "", "0", "1", "2")),
                (COSTS, relabelled(RANKED, *agents)),
                (relabelled(COSTS, "id", "001", "002", "003"), relabelled(RANKED, *ids)),
                (relabelled(COSTS, "id", "1.0", "2.0", "3.0"), relabelled(RANKED, *ids)),
                (COSTS, "\ufeffScores;;\r\nModel;translate;summarise\r\nLarge ;90%;95,0 %\r\nSmall;30%;35%\r\nMedium;60%;65%\r\n")):
            with self.subTest(qualities):
                self.assertEqual(expected, self.fingerprint(costs=costs, qualities=qualities))

    def test_a_column_id_labels_the_rows_in_any_place_and_form(self) -> None:
        expected = self.fingerprint(costs=COSTS, qualities=QUALITIES)
        for ids in ("ID", "101", "205", "309"), ("id", "1.1", "1.2", "2.1"):
            for arranged in str, with_index, with_labels_last:
                costs, qualities = arranged(relabelled(COSTS, *ids)), arranged(relabelled(RANKED, *ids))
                with self.subTest(costs):
                    self.assertEqual(expected, self.fingerprint(costs=costs, qualities=qualities))

    def test_members_give_the_order(self) -> None:
        records = [{"name": "small", "cost": 15}, {"name": "medium", "cost": 20}, {"name": "large", "cost": 25}]
        for members in ("name,cost\nsmall,15\nmedium,20\nlarge,25\n", json.dumps(records)):
            with self.subTest(members):
                self.assertEqual(self.fingerprint(members=members, qualities=QUALITIES),
                                 self.fingerprint(members=members, qualities=RANKED))

    def test_labels_that_contradict_the_order_are_an_error(self) -> None:
        self.assertRegex(self.error(costs=COSTS, qualities=RANKED.replace("medium", "medum")),
                         r"qualities.txt, line 4,.*order of costs.txt.*`medum`(?s:.*)did you mean `medium`")
        self.assertIn("`small` has no unique match", self.error(costs=COSTS, qualities=RANKED.replace("medium", "small")))

    def test_two_columns_of_labels_must_agree(self) -> None:
        shifts = "Shift", "early", "late", "night"
        costs, ranked = with_column(relabelled(COSTS, "name"), *shifts), relabelled(RANKED, "name")
        error = self.error(costs=costs, qualities=with_column(ranked, *shifts))
        self.assertIn("`Shift` and `name` join the rows with those of costs.txt in different ways", error)

        expected = self.fingerprint(costs=COSTS, qualities=QUALITIES)
        self.assertEqual(expected, self.fingerprint(costs=costs, qualities=ranked))

        shifts_last = self.scenario(costs=with_labels_last(costs), qualities=with_labels_last(with_column(ranked, *shifts)))
        self.assertIn("`name` and `Shift` join the rows", str(self.run_json(shifts_last, "--strict")["notes"]))

        rows = "id", "1", "2", "3"
        self.assertEqual(expected, self.fingerprint(costs=with_column(COSTS, *rows), qualities=with_column(RANKED, *rows)))

    def test_numbers_that_may_be_labels_are_not_joined_in_silence(self) -> None:
        numbers = "Supplier", "101", "205", "309"
        self.fingerprint(costs=relabelled(COSTS, *numbers), qualities=relabelled(QUALITIES, *numbers))
        error = self.error(costs=relabelled(COSTS, *numbers), qualities=relabelled(RANKED, *numbers))
        self.assertIn("`Supplier` has the same numbers in another order", error)

    def test_such_numbers_are_reported_under_different_titles_too(self) -> None:
        identifiers, ranks = ("101", "205", "309"), ("1", "2", "3")
        for first, second, numbers, is_refused in (("ID", "Supplier", identifiers, True), ("Supplier", "ID", identifiers, True),
                                                   ("Firm", "Supplier", identifiers, False), ("ID", "Supplier", ranks, False)):
            with self.subTest((first, second, numbers)):
                tables = {"costs": relabelled(COSTS, first, *numbers), "qualities": relabelled(RANKED, second, *numbers)}
                if is_refused:
                    self.assertIn("`Supplier` has the same numbers", self.error(**tables))
                else:
                    notes = self.run_json(self.scenario(**tables))["notes"]
                    self.assertIn("by position; the column `Supplier` is read", str(notes))

    def test_such_numbers_are_reported_in_later_columns_too(self) -> None:
        def tables(title: str) -> dict:
            numbers = title, "101", "205", "309"
            return {"costs": with_index(relabelled(COSTS, *numbers)), "qualities": with_labels_last(relabelled(RANKED, *numbers))}

        error = self.error(**tables("Supplier ID"))
        self.assertRegex(error, "(?s)`Supplier ID` has the same numbers in another order.*agent: TITLE")
        self.assertEqual(self.fingerprint(costs=COSTS, qualities=QUALITIES), self.fingerprint(**tables("id")))

    def test_a_percent_sign_in_a_title_is_noted_as_not_applied(self) -> None:
        for option, table, cell in (("qualities", "model,translate (%),summarise (%)\na,1,1\nb,0,1\nc,1,1\n", "1"),
                                    ("members", "name,cost (%)\nsmall,15\nmedium,20\nlarge,25\n", "15")):
            with self.subTest(option):
                self.assertIn(f"`{cell}` is not divided by 100", str(self.run_json(self.scenario(**{option: table}))["notes"]))

                for as_advised in re.sub(r",(\d+)", r",\1%", table), table.replace(" (%)", ""):
                    self.assertNotIn("divided by 100", str(self.run_json(self.scenario(**{option: as_advised}))["notes"]))

    def test_labels_that_begin_with_a_digit_need_a_title_for_labels(self) -> None:
        warnings = self.run_json(self.scenario(costs=relabelled(COSTS, "Supplier", "3M")))["warnings"]
        self.assertIn("give it the title `name`", str(warnings))
        self.assertEqual(self.fingerprint(costs=COSTS), self.fingerprint(costs=relabelled(COSTS, "name", "3M")))

    def test_unrelated_labels_are_noted(self) -> None:
        result = self.run_json(self.scenario(costs=COSTS, qualities=relabelled(RANKED, "model", "a", "b", "c")), "--strict")
        self.assertIn("joined with those of costs.txt by position", str(result["notes"]))

    def test_a_row_with_only_a_label_is_an_agent_that_can_do_nothing(self) -> None:
        for costs in ("15,15", "20,20", "25,25"):
            with self.subTest(costs):
                self.assertEqual(self.fingerprint(costs=COSTS.replace(costs, "-,-")),
                                 self.fingerprint(costs="Prices,,\n" + COSTS.replace(costs, ",") + "As of May,,\n"))
        self.assertIn("line 3: the row has a label but no values", self.error(costs=HEADER + "small,1,2\nlarge,,\n"))

    def test_a_quality_above_a_stated_range_is_a_warning(self) -> None:
        scenario = self.scenario(costs=COSTS, qualities=RANKED.replace("0.95", "1.2"))
        self.assertIn("bidder[2] has a quality of 1.2, but the criterion `quality` ranges from 0 to 1",
                      str(self.run_json(scenario, "--set=agents.auctioneer.auctioneer.criteria.quality.most=1")["warnings"]))
        self.run_json(scenario, "--strict")

    def test_a_minimum_quality_is_only_noted(self) -> None:
        result = self.run_json(self.scenario(qualities=QUALITIES), "--strict",
                               "--set=agents.auctioneer.auctioneer.criteria.quality.least=0.5")
        self.assertIn("bidder[0] has a quality of 0.3", str(result["notes"]))


if __name__ == "__main__":
    unittest.main()
