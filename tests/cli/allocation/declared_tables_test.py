"""Tables of costs and qualities whose layout the scenario declares, and the notes on those that it does not."""

import json
import unittest

from allocation_support import AllocationTest, notes, short_market
from support import USAGE

SUPPLIERS = "Supplier,Roof,Wiring\n101,10,30\n205,20,15\n317,40,25\n"
QUALITIES = "Supplier,Roof,Wiring\n317,0.9,0.9\n101,0.05,0.05\n205,0.95,0.95\n"
NAMED = "Name,Supplier,Roof,Wiring\nAcme,101,10,30\nBolt,205,20,15\nCore,317,40,25\n"
PAIRS = "depot,store,price\nnorth,harbour,12\nnorth,airport,40\nsouth,harbour,15\nsouth,airport,31\n"
BY_SUPPLIER = {"agent": "Supplier"}
BY_PAIR = {"agent": "depot", "task": "store", "cost": "price"}
NAMED_TASKS = {"tasks": [{"name": "Roof"}, {"name": "Wiring"}]}


class DeclaredTables(AllocationTest):
    def table(self, name, text, columns=None, **more):
        self.write(name, text)
        return {"file": name, "columns": columns, **more} if columns else name

    def market(self, bidders, auctioneer=None, requests=2, **tables):
        options = auctioneer or {"mechanism": "second_price", "tasks": [{"reserve": 1000}]}
        return short_market(bidders, options, {"requests": requests, "every": "20s"}, bidder=tables)

    def paid_and_notes(self, document):
        report = self.run_document(document, "--strict")
        return report["outcome"]["auction"]["paid"], [note["text"] for note in notes(report, "input_file")]

    def error(self, document):
        return self.expect(USAGE, self.conclave("validate", self.write("a.yaml", json.dumps(document)))).stderr

    def promised_qualities(self, report):
        return {bid["price"]: bid["promised_quality"] for bid in report["outcome"]["auction"]["auctions"][0]["bids"]}

    def test_a_declared_column_holds_labels(self):
        for text, agent in ((SUPPLIERS, "Supplier"), (SUPPLIERS, 1), (NAMED, "supplier"),
                            ("Roof,Wiring,Supplier\n10,30,101\n20,15,205\n40,25,317\n", "Supplier"),
                            ("Quotes;;\r\nSupplier;7;9\r\n101;10,0;30\r\n205;20;15\r\n317;40;25\r\n", "Supplier"),
                            (",Supplier,Roof,Wiring\n0,101,10,30\n1,205,20,15\n2,317,40,25\n", "Supplier"),
                            ("101,10,30\n205,20,15\n317,40,25\n", 1), ("10,30\n20,15\n40,25\n", "none")):
            with self.subTest(text):
                costs = self.table("costs.csv", text, {"agent": agent})
                self.assertEqual((135, []), self.paid_and_notes(self.market(3, requests=6, costs=costs)))

    def test_one_note_says_how_an_undeclared_table_was_read(self):
        paid, [note] = self.paid_and_notes(self.market(3, requests=6, costs=self.table("costs.csv", SUPPLIERS)))
        self.assertEqual(500, paid)
        self.assertRegex(note, "`Supplier` is read as the first task.*`columns: { agent: Supplier }`")

        costs = self.table("costs.csv", SUPPLIERS.replace("Supplier", "id"))
        self.assertEqual((135, []), self.paid_and_notes(self.market(3, requests=6, costs=costs)))

    def test_a_join_by_position_is_noted_and_a_declaration_replaces_it(self):
        def market(columns):
            return self.market(3, NAMED_TASKS, costs=self.table("costs.csv", NAMED, columns),
                               qualities=self.table("qualities.csv", QUALITIES, columns))

        [note] = self.paid_and_notes(market(None))[1]
        self.assertRegex(note, "qualities.csv: the rows are joined with those of costs.csv by position.*`Supplier` is read as")
        self.assertEqual({10: 0.05, 20: 0.95, 40: 0.9}, self.promised_qualities(self.run_document(market(BY_SUPPLIER), "--strict")))

    def test_members_can_declare_their_labels(self):
        members = self.table("members.csv", "Supplier,cost\n101,10\n205,20\n317,40\n", BY_SUPPLIER)
        document = self.market(3, NAMED_TASKS, members=members, qualities=self.table("qualities.csv", QUALITIES, BY_SUPPLIER))
        self.assertEqual({10: 0.05, 20: 0.95, 40: 0.9}, self.promised_qualities(self.run_document(document, "--strict")))

    def test_each_row_can_be_one_pair(self):
        records = [dict(zip(BY_PAIR.values(), line.split(","))) for line in PAIRS.splitlines()[1:]]
        for text in PAIRS, json.dumps([{**each, "price": int(each["price"])} for each in records]):
            with self.subTest(text):
                self.assertEqual((55, []), self.paid_and_notes(self.market(2, costs=self.table("pairs.txt", text, BY_PAIR))))

        selected = self.table("pairs.csv", PAIRS + "west,harbour,1\n", BY_PAIR, where={"depot": ["north", "south"]})
        self.assertEqual(55, self.paid_and_notes(self.market(2, costs=selected))[0])

    def test_pairs_of_qualities_join_by_agent_and_task(self):
        text = "depot,store,score\nsouth,airport,0.1\nsouth,harbour,0.2\nnorth,airport,0.3\nnorth,harbour,40%\n"
        qualities = self.table("scores.csv", text, {"agent": "depot", "task": "store", "quality": "score"})
        report = self.run_document(self.market(2, costs=self.table("pairs.csv", PAIRS, BY_PAIR), qualities=qualities), "--strict")
        self.assertEqual({12: 0.4, 15: 0.2}, self.promised_qualities(report))

    def test_a_missing_pair_cannot_be_done(self):
        costs = self.table("pairs.csv", PAIRS.replace("south,airport,31\n", ""), BY_PAIR)
        paid, [note] = self.paid_and_notes(self.market(2, costs=costs))
        self.assertEqual(15 + 1000, paid)
        self.assertRegex(note, "no row for 1 of 4 pairs.*`south` and `airport`")

    def test_errors_name_the_cause_and_offer_the_declaration(self):
        for text, columns, expected in (
                (PAIRS, None, "columns: { agent: TITLE, task: TITLE, cost: TITLE }"),
                (PAIRS, {"agent": "depot"}, "line 3(?s:.*)`north` too(?s:.*)agent: depot, task: TITLE"),
                (PAIRS, {"agent": "depot", "task": "store"}, "neither a matrix nor pairs"),
                (PAIRS, {"agnet": "depot"}, "did you mean `agent`"),
                (PAIRS, {**BY_PAIR, "cost": "prize"}, "prize"),
                (PAIRS + "North,harbour,9\n", BY_PAIR, "line 6(?s:.*)line 2 already has the pair"),
                (PAIRS.replace("40", "-4"), BY_PAIR, "line 3, column 3: `-4` is negative"),
                (PAIRS.replace("south,harbour", ",harbour"), BY_PAIR, "line 4"),
                (SUPPLIERS, {"agent": "Suplier"}, "no column `Suplier`.*did you mean `Supplier`"),
                (SUPPLIERS, {"agent": 4}, "a position from 1 to 3")):
            with self.subTest((text, columns)):
                error = self.error(self.market(2, costs=self.table("costs.csv", text, columns)))
                self.assertRegex(error, expected)
                self.assertNotIn("count: ", error.partition("for example:")[0])

    def test_a_file_of_the_or_library_may_have_comments(self):
        plain = "3\n5 9 4 7 3\n8 6 6 2\n"
        for text in plain, "# three small crews\n" + plain, "# Crews, and tasks.\n" + plain.replace("\n8", "\n# more\n8"):
            with self.subTest(text):
                costs = self.table("costs.txt", text)
                self.assertEqual((6 + 6 + 4, []), self.paid_and_notes(self.market(3, requests=3, costs=costs)))

    def test_a_table_of_tasks_cannot_give_criteria(self):
        records = [{"name": "bulk", "reserve": 90, "criteria": {"quality": 0, "cost": 1}}]
        for text in "name,criteria.quality,criteria.cost\nbulk,0,1\naudit,1,0\n", json.dumps(records):
            with self.subTest(text):
                [message] = notes(self.run_document(self.market(3, {"tasks": self.table("tasks.txt", text)})), "input_file")
                self.assertIn("a table cannot give `criteria`", message["text"])

    def test_a_column_of_priorities_is_read_only_if_it_is_declared(self):
        def run(text, columns=None):
            return self.run_document(self.market(3, {"tasks": self.table("tasks.csv", text, columns)}), "--strict")

        ignored = run("name,priority\nbulk,low\naudit,high\n")
        self.assertIn("ignored unless you write `columns: { priority: priority }`", str(ignored["notes"]))

        declared = run("name,priority\nbulk,0\naudit,2\n", {"priority": "priority"})
        listed = self.run_document(self.market(3, {"tasks": [{"name": "bulk"}, {"name": "audit", "priority": 2}]}))
        self.assertEqual(listed["fingerprint"], declared["fingerprint"])
        self.assertNotEqual(ignored["fingerprint"], declared["fingerprint"])


if __name__ == "__main__":
    unittest.main()
