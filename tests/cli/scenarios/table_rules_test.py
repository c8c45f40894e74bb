"""Every rule for tables against every reader, and random combinations of the rules."""

import dataclasses
import decimal
import gzip
import json
import random
import unittest

from sizes import count, in_both_sizes, sample
from support import OK, USAGE, CliTest

MICROSECONDS = {"us": 1, "ms": 1000, "s": 1_000_000}
STAR = {"star": {"hosts": 4, "latency": "1ms"}}
PEERS = [{"group": "peer", "count": 3, "stack": ["traffic"], "workload": {"requests": 4}}]


@dataclasses.dataclass
class Reader:
    """A table of three rows. `measured` is the column whose values vary; they are times unless `timed` is false."""
    name: str
    measured: str
    read_as: str
    others: dict
    scenario: dict
    synonym: str
    timed: bool = True
    records: bool = True


def models(model, workload):
    return {"agents": [{"group": "provider", "count": 1, "stack": ["model_provider"],
                        "model_provider": {"models": [{"name": "m", **model}]}},
                       {"group": "user", "count": 1, "stack": ["model_client"], "workload": workload}]}


ENDS = {"source": ["a", "a", "b"], "destination": ["b", "c", "c"]}
TOKENS = {"input_tokens": [800, 120, 300], "output_tokens": [50, 80, 30]}
CHEAP_AND_QUICK = {"cost_least": 1, "cost_most": 1, "margin": "5ms"}  # meets each `reserve` and `within` of the tables
READERS = [
    Reader("tasks", "within", "within", {"name": ["dig", "haul", "lift"]}, {"agents": [
        {"group": "auctioneer", "count": 1, "stack": ["auctioneer"], "auctioneer": {"tasks": "t"}, "workload": {"requests": 3}},
        {"group": "bidder", "count": 2, "stack": ["bidder"], "bidder": CHEAP_AND_QUICK}]}, "Within"),
    Reader("round trips", "rtt", "round-trip time", ENDS, {"platform": {"regions": {"file": "t"}}, "agents": PEERS}, "ping",
           records=False),
    Reader("edges", "latency", "latency", ENDS, {"platform": {"graph": {"file": "t"}}, "agents": PEERS}, "delay", records=False),
    Reader("arrivals", "time", "time", {"user": ["ada", "bob", "cy"]},
           {"agents": [{**PEERS[0], "workload": {"replay": "t"}}]}, "arrival"),
    Reader("replayed calls", "time", "time", TOKENS, models({"first_token": "1s"}, {"replay": "t"}), "arrival"),
    Reader("recorded calls", "latency", "duration", TOKENS, models({"recording": "t"}, {"requests": 30}), "duration"),
    Reader("stake", "stake", "stake", {"name": ["ada", "bob", "cy"]}, {"agents": [
        {"group": "replica", "count": 3, "stack": ["tendermint"], "stake": {"file": "t"}},
        {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": 6}}], "stop_at": "2s"},
        "weight", timed=False),
]
VALUES = [20_500, 31_000, 42_500]  # microseconds


@dataclasses.dataclass
class Form:
    separator: str = ","
    unit: str = "ms"
    unit_in: str = "{title} ({unit})"  # a title, a caption that begins with `^`, `row` or `cells`
    decimal_comma: bool = False
    quoted: bool = False
    commented_header: bool = False
    preamble: bool = False
    comments: bool = False
    remarks: bool = False
    reordered: bool = False
    upper_case: bool = False
    repeated_header: bool = False
    markdown: bool = False
    bold: bool = False
    windows: bool = False
    compressed: bool = False
    json: str = ""


UNIT_PLACES = ["{title} ({unit})", "{title} [{unit}]", "{title}_{unit}", "{title}{Unit}", "{title}/{unit}", "{title} in {unit}",
               "^# unit: {unit}", "^Times in {unit}", "^Measured times ({unit})", "row", "cells"]
SWITCHES = ["quoted", "commented_header", "preamble", "comments", "remarks", "reordered", "upper_case", "repeated_header",
            "windows", "compressed"]
FORMS = [*(Form(separator=each) for each in ";\t|"), Form(separator=" ", unit_in="{title}_{unit}"),
         Form(separator="|", markdown=True), Form(separator=";", decimal_comma=True), Form(quoted=True, decimal_comma=True),
         Form(separator="|", markdown=True, bold=True),
         *(Form(unit="us", unit_in=place) for place in UNIT_PLACES), Form(unit="s"), *(Form(**{each: True}) for each in SWITCHES),
         *(Form(json=each) for each in ("lines", "list", "wrapped"))]


def columns_of(reader, values, form):
    title = reader.measured.upper() if form.upper_case and "{Unit}" not in form.unit_in else reader.measured
    cells = [f"{decimal.Decimal(value) / MICROSECONDS[form.unit if reader.timed else 'ms']:f}" for value in values]
    cells = [cell.replace(".", ",") if form.decimal_comma else cell for cell in cells]
    if reader.timed and form.unit_in == "cells":
        cells = [cell + form.unit for cell in cells]
    elif reader.timed and "{title}" in form.unit_in:
        title = form.unit_in.format(title=title, unit=form.unit, Unit=form.unit.title())
    others = [(name.upper() if form.upper_case else name, column) for name, column in reader.others.items()]
    columns = [(title, cells), *others] if form.reordered else [*others, (title, cells)]
    return title, columns + [("remark", ["old", "new", "old"])] * form.remarks


def as_json(columns, layout):
    records = [{title: cells[row] for title, cells in columns} for row in range(3)]
    if layout == "lines":
        return "".join(json.dumps(record) + "\n" for record in records)
    return json.dumps(records if layout == "list" else {"result": {"entries": records}}, indent=1)


def as_text(reader, title, columns, form):
    rows = [[title for title, _ in columns], *([str(cells[row]) for _, cells in columns] for row in range(3))]
    if reader.timed and form.unit_in == "row":
        rows.insert(1, [form.unit if each == title else "" for each in rows[0]])
    if form.bold:
        rows = [[f"**{cell}**" if 0 in (i, j) else cell for j, cell in enumerate(row)] for i, row in enumerate(rows)]
    lines = [form.separator.join(f'"{cell}"' if form.quoted and (i or not form.commented_header) else cell for cell in row)
             for i, row in enumerate(rows)]
    if form.repeated_header and not form.commented_header:
        lines.insert(-1, lines[0])
    if form.markdown:
        lines = [f"| {line.replace('|', ' | ')} |" for line in lines]
        lines.insert(1, "|---" * len(columns) + "|")
    if form.comments:
        lines.insert(-1, "# checked, \"twice")
    if form.commented_header:
        lines[0] = "# " + lines[0]
    if reader.timed and form.unit_in.startswith("^"):
        lines.insert(0, "# " * (form.commented_header and "#" not in form.unit_in) + form.unit_in[1:].format(unit=form.unit))
    if form.preamble and not form.commented_header:
        lines[:0] = ["Export of May", ""]
    return "\n".join(lines) + "\n"


def written(reader, values, form):
    title, columns = columns_of(reader, values, form)
    text = as_json(columns, form.json) if form.json else as_text(reader, title, columns, form)
    content = ("\ufeff" + text.replace("\n", "\r\n") if form.windows else text).encode()
    return title, gzip.compress(content) if form.compressed else content


def random_form(draws, reader):
    form = Form(separator=draws.choice(",;\t|"), unit=draws.choice(list(MICROSECONDS)), unit_in=draws.choice(UNIT_PLACES),
                **{each: draws.random() < 0.3 for each in SWITCHES})
    form.decimal_comma = form.separator == ";" and draws.random() < 0.5
    if reader.records and not form.decimal_comma and ("{title}" in form.unit_in or form.unit_in == "cells"):
        form.json = draws.choice(["", "", "lines", "list", "wrapped"])
    return form


class TableRules(CliTest):
    def scenario(self, reader, content):
        self.write("t", content)
        return self.write("s.yaml", json.dumps({"seed": 1, "platform": STAR, "stop_at": "1min", **reader.scenario}))

    def results(self, reader, content):
        return self.run_json(self.scenario(reader, content), "--no-trace", "--cause-runs=0")

    def meaning(self, reader, values, form):
        """The fingerprint and the weights. The results must also name the column and its unit."""
        title, content = written(reader, values, form)
        results = self.results(reader, content)
        unit = form.unit if reader.timed and form.unit_in != "cells" else ""
        self.assertIn({"file": "t", "column": title, "as": reader.read_as, "unit": unit},
                      results["columns_read"], content)
        self.assertEqual([], [text for text in results["warnings"] if text.startswith("t: ")], content)
        return results["fingerprint"], results["outcome"].get("consensus", {}).get("stake")

    def table(self, reader, titles=(), cells=(), unit=" (ms)"):
        """The plain table with further columns, or with further cells in its first row."""
        lines = written(reader, VALUES, Form(unit_in="{title}" + unit))[1].decode().splitlines()
        return "\n".join([",".join([lines[0], *titles]), ",".join([lines[1], *cells]),
                          *(",".join([line, *cells[:len(titles)]]) for line in lines[2:])]) + "\n"

    def refusal(self, reader, content):
        return self.expect(USAGE, self.conclave("validate", self.scenario(reader, content))).stderr

    def each_reader(self, check):
        for reader in READERS:
            with self.subTest(reader.name):
                check(reader)

    @in_both_sizes
    def test_every_form_means_the_same_to_every_reader(self):
        for position, reader in enumerate(READERS):
            expected = self.meaning(reader, VALUES, Form())
            self.assertNotEqual(expected, self.meaning(reader, [VALUES[0] + 500, *VALUES[1:]], Form()), reader.name)
            for form in sample(FORMS, 6, position):
                if (reader.records or not form.json) and (reader.timed or form.unit == "ms"):
                    with self.subTest(reader=reader.name, form=form):
                        self.assertEqual(expected, self.meaning(reader, VALUES, form))

    @in_both_sizes
    def test_random_data_in_random_forms(self):
        draws = random.Random(1)
        for reader in READERS:
            for _ in range(count(1, 2)):
                values = [draws.randrange(100, 900) * 100 + 50 for _ in range(3)]  # never three decimals, which are ambiguous
                expected = self.meaning(reader, values, Form())
                for form in (random_form(draws, reader) for _ in range(count(1, 6))):
                    with self.subTest(reader=reader.name, values=values, form=form):
                        self.assertEqual(expected, self.meaning(reader, values, form))

    def test_validate_says_what_was_read(self):
        self.each_reader(lambda reader: self.assertIn(
            f"`{reader.measured} (ms)` as {reader.read_as} in ms" if reader.timed else "`stake` as stake",
            self.expect(OK, self.conclave("validate", self.scenario(reader, self.table(reader)))).stderr))

    def validated(self, reader, content):
        return self.expect(OK, self.conclave("validate", self.scenario(reader, content))).stderr

    def test_the_header_decides_the_separator(self):
        def check(reader):
            expected = self.results(reader, self.table(reader))["fingerprint"]
            table = self.table(reader, ["agent"], ["Mozilla/5.0+(X11;+Linux;7"], unit="_ms")
            for separator in ",\t| ":
                self.assertEqual(expected, self.results(reader, table.replace(",", separator))["fingerprint"], separator)
        self.each_reader(check)

    def test_validate_lists_unused_columns_and_skipped_rows(self):
        def check(reader):
            table = self.table(reader, ["colour"], ["red"])
            header, first = table.splitlines()[:2]
            said = self.validated(reader, f"{table}# the end\n#{first}\n{header}\n")
            self.assertRegex(said, "unused: t: .*`colour`\n")
            self.assertIn("rows: t: 3 taken, 2 skipped (comment or caption), 1 skipped (repeated header)\n", said)
            self.assertIn(f"note: t: line 6: `#{first}` is skipped as a comment, but has the shape of data (1 such row", said)
        self.each_reader(check)

    def test_one_way_times_are_not_halved(self):
        regions = READERS[1]
        expected = self.results(regions, "from,to,rtt_ms\na,b,100\n")["fingerprint"]
        for table in ("from,to,one_way_latency_ms\na,b,50\n", "from,to,oneWayMs\na,b,50\n", "One-way delay (ms),a,b\na,,50\nb,,\n",
                      "# One-way times, half of the RTT\n,a,b\na,,50\nb,,\n", "RTT (twice one-way),a,b\na,,100\nb,,\n",
                      "# In ms; halve them for one-way times\n,a,b\na,,100\nb,,\n"):
            self.assertEqual(expected, self.results(regions, table)["fingerprint"], table)
        self.assertIn("`latency_ms` is read as round-trip times", self.validated(regions, "from,to,latency_ms\na,b,100\n"))

    def test_other_numbers_do_not_become_the_stake(self):
        for header, row in (("rank,name,bonded", "{0},v,{0}00 ATOM"), (",name,amount", "{0},v,{0}0%"), ("name,rank", "v,{0}"),
                            ("validator,commission,delegated", "v,0.{0},{0}0uatom"), ("name,commission", "v,{0}%"), ("", "{0},v")):
            table = "\n".join([header, *map(row.format, (1, 2, 3))])
            self.assertIn("set `column`", self.refusal(READERS[-1], table), table)
        self.assertIn("so `Einsatz` is read", self.validated(READERS[-1], "Name,Einsatz\na,5 SOL\nb,7 SOL\nc,1 SOL\n"))

    def test_a_sum_without_a_known_label(self):
        rows = "a,50\nb,7\nc,1\n"
        for table in (rows + ",58\n", rows + "All,58\n", "Total,58\n" + rows):
            self.assertIn("holds the sums", self.refusal(READERS[-1], "name,stake\n" + table))
        self.assertIn("line 5: the row holds the sums", self.validated(self.staked(rows="first"), f"name,stake\n{rows}Summe,58\n"))
        self.assertIn("`Total` is read as data", self.validated(self.staked(rows="first"), f"name,stake\n{rows}Total,59\n"))

    def staked(self, **keys):
        replicas, clients = READERS[-1].scenario["agents"]
        return dataclasses.replace(READERS[-1], scenario={"agents": [{**replicas, "stake": {"file": "t", **keys}}, clients]})

    def test_where_selects_validators(self):
        rows = [(900, True, "active"), (40, False, "Active"), (800, False, "exited"), (30, False, "exiting"), (20, False, "active")]
        records = json.dumps({"validators": [dict(zip(("tokens", "jailed", "status"), row)) for row in rows]})
        for table in (records, "tokens,jailed,status\n" + "".join("{},{},{}\n".format(*row) for row in rows)):
            self.assertIn("select them with `where: { status: VALUE }`", self.validated(self.staked(rows="largest"), table))
            results = self.results(self.staked(where={"jailed": False, "status": ["active", "exiting"]}), table)
            self.assertEqual([40, 30, 20], results["outcome"]["consensus"]["stake"]["replica"]["weights"])
            self.assertEqual([], [note for note in results["notes"] if note.startswith("t: ")])
            self.assertIn("`exited`", self.refusal(self.staked(where={"status": "bonded"}), table))
            self.assertIn("did you mean `jailed`?", self.refusal(self.staked(where={"jaild": False}), table))

    def test_every_reader_takes_columns_with_units_and_where(self):
        def long_form(part, keys):
            if isinstance(part, list):
                return [long_form(each, keys) for each in part]
            if part in ("t", {"file": "t"}):
                return {"file": "t", **keys}
            return {key: long_form(each, keys) for key, each in part.items()} if isinstance(part, dict) else part

        def check(reader):
            expected = self.results(reader, self.table(reader))["fingerprint"]
            header, *rows = self.table(reader, unit="").replace(reader.measured, "zeit").splitlines()
            table = f"{header},lot\n{rows[0].replace('20.5', '7')},old\n" + "".join(f"{row},new\n" for row in rows)
            column = "latency" if reader.name == "round trips" else reader.read_as
            keys = {"columns": {column: "zeit" + " (ms)" * reader.timed}, "where": {"lot": "new"}}
            chosen = dataclasses.replace(reader, scenario=long_form(reader.scenario, keys))
            self.assertEqual(expected, self.results(chosen, table)["fingerprint"])
            self.assertEqual(expected, self.run_json("results/s-1/scenario.yaml", "--no-trace", "--out", "again")["fingerprint"])
            self.assertRegex(self.refusal(chosen, table.replace("zeit", "other")), "(?s)no column `zeit.*also has .*`other`")
        self.each_reader(check)

    def test_names_select_regions_and_a_region_needs_only_a_row_or_a_column(self):
        reader = READERS[1]
        expected = self.results(reader, self.table(reader))["fingerprint"]
        platform = {"regions": {"file": "t", "names": ["a", "b", "c"]}}
        chosen = dataclasses.replace(reader, scenario={"platform": platform, "agents": PEERS})
        for table in (",c,z,b\na,31,1,20.5\nb,42.5,1,\nfar,1,1,1\n", self.table(reader) + "a,z,5\n"):
            self.assertEqual(expected, self.results(chosen, table)["fingerprint"])
        self.assertIn("the table has no region `c`", self.refusal(chosen, ",a,b\na,,1\nb,,\n"))
        warnings = self.results(reader, ",Oslo,Pune\nLima,20.5,31\nOslo,,42.5\n")["warnings"]
        self.assertIn("`Lima`, so this region has only the times of its row", "".join(warnings))

    def test_an_overlay_selects_its_edges(self):
        def overlay(**keys):
            group = {"group": "peer", "stack": ["flood", "gossip_peer"], "gossip_peer": {"messages": 1},
                     "overlay": {"file": "t", **keys}}
            return dataclasses.replace(READERS[2], scenario={"agents": [group]})

        self.assertEqual(self.results(overlay(), "from,to\na,b\nb,c\n")["fingerprint"],
                         self.results(overlay(where={"up": 1}), "from,to,up\na,b,1\nb,c,1\nc,d,0\n")["fingerprint"])

    def test_a_shifted_row_is_an_error(self):
        self.each_reader(lambda reader: self.assertIn(
            f"line 2, column {len(reader.others) + 2}: the row has", self.refusal(reader, self.table(reader, cells=["5"]))))

    def test_two_equal_titles_are_an_error(self):
        self.each_reader(lambda reader: self.assertRegex(
            self.refusal(reader, self.table(reader, [reader.synonym + " (s)" * reader.timed], ["7"])), "both `.*` and `.*` can be"))

    def test_a_row_of_totals_is_an_error(self):
        def check(reader):
            total = ",".join(["Total"] * len(reader.others) + [str(sum(VALUES) / 1000)])
            self.assertIn("line 5: the row `Total` holds the sums", self.refusal(reader, self.table(reader) + total))
        self.each_reader(check)

    def test_a_bad_cell_has_its_position(self):
        self.each_reader(lambda reader: self.assertIn(
            f"line 3, column {len(reader.others) + 1}: ", self.refusal(reader, self.table(reader).replace("31", "#REF!"))))

    def test_an_exact_title_beats_a_partial_one_and_unread_measurements_are_noted(self):
        def check(reader):
            titles = [f"avg_queue_{reader.measured}_ms", "upload_bytes", "seen", "colour"]
            results = self.results(reader, self.table(reader, titles, ["3", "7", "2024-03-04 10:00:00", "red"]))
            self.assertEqual(self.results(reader, self.table(reader))["fingerprint"], results["fingerprint"])
            self.assertRegex("\n".join(results["notes"]) + "\n", f"are not read: `{titles[0]}`, `upload_bytes`, `seen`[;\n]")
        self.each_reader(check)

    def test_a_number_without_a_unit_is_an_error_or_reported(self):
        def check(reader):
            if reader.name in ("round trips", "edges"):
                self.assertIn({"file": "t", "column": reader.measured, "as": reader.read_as, "unit": "ms"},
                              self.results(reader, self.table(reader, unit=""))["columns_read"])
            elif reader.timed:
                self.assertIn("`20.5` lacks its unit", self.refusal(reader, self.table(reader, unit="")))
        self.each_reader(check)

    def test_a_matrix_follows_the_rules_for_units_and_separators(self):
        reader = READERS[1]
        expected = self.results(reader, self.table(reader))["fingerprint"]
        corners = [("", corner) for corner in ("rtt/us", "rttUs", "rtt (us)")]
        for caption, corner in [("# unit: us\n", ""), ("Round trips in µs\n", ""), *corners]:
            for separator in ",|":
                with self.subTest(caption=caption, corner=corner, separator=separator):
                    matrix = f"{corner},a,b,c\na,,20500,31000\nb,,,42500\nc,,,\n".replace(",", separator)
                    results = self.results(reader, caption + matrix)
                    self.assertEqual(expected, results["fingerprint"])
                    self.assertEqual(["us"], [read["unit"] for read in results["columns_read"]])

    def test_a_matrix_in_markdown_with_bold_labels(self):
        reader = READERS[1]
        matrix = ("| **rtt** (us) | a | b | c |\n|--|--|--|--|\n"
                  "| **a** | | 20500 | 31000 |\n| **b** | | | 42500 |\n| **c** | | | |\n")
        self.assertEqual(self.results(reader, self.table(reader))["fingerprint"], self.results(reader, matrix)["fingerprint"])

    def test_a_caption_about_another_column_gives_no_unit(self):
        self.assertIn("`5` lacks its unit", self.refusal(READERS[3], "Latency in ms\ntime,latency\n5,80\n"))

    def test_stake_from_the_replies_of_nodes(self):
        amounts = [20, 31, 42]
        for reply in ({"result": {"current": [{"activatedStake": each, "lastVote": 9} for each in amounts[:2]],
                                  "delinquent": [{"activatedStake": amounts[2], "lastVote": 1}]}, "id": 1},
                      {"validators": [{"tokens": str(each), "description": {"moniker": "x"}} for each in amounts]},
                      {"data": [{"index": "7", "validator": {"effective_balance": str(each)}} for each in amounts]}):
            with self.subTest(reply):
                outcome = self.results(READERS[-1], json.dumps(reply))["outcome"]
                self.assertEqual(amounts, outcome["consensus"]["stake"]["replica"]["weights"])
        self.assertIn("the file also has `bonded`", self.refusal(READERS[-1], '[{"bonded": 5}]'))
        self.assertIn("the file also has `bonded`", self.refusal(READERS[-1], '{"id": 1, "result": {"all": [{"bonded": 5}]}}'))

    def test_a_missing_cell_that_takes_the_default_gets_a_note(self):
        def notes(table):
            return [note for note in self.results(READERS[0], table)["notes"] if note.startswith("t: ")]
        self.assertEqual([], notes("name,reserve\ndig,25\nhaul,30\n"))
        self.assertEqual(["t: line 3: the column `Reserve` has no value in 1 of 2 rows, "
                          "where `reserve` keeps its default of `100`"],
                         notes("name,Reserve,within\ndig,25,1s\nhaul,n/a,1s\n"))
        self.assertIn("no value in 1 of 2 rows", notes('[{"name": "dig", "reserve": 25}, {"name": "haul", "reserve": null}]')[0])
        for table in ("reserve\n25\nn/a\n30\n", "reserve\n25\n\n30\n\n", 'reserve\n25\n""\n30\n', "name,reserve\na,1\n,\nb,2\n,\n"):
            self.assertIn("line 3: the table leaves out 1 row", notes(table)[0], table)
        self.assertEqual([], notes("name,reserve\na,1\n\nb,2\n"))

    def stake_of(self, reply, **options):
        replicas, clients = READERS[-1].scenario["agents"]
        agents = [{**replicas, "stake": {"file": "t", "rows": "largest", **options}}, clients]
        results = self.results(dataclasses.replace(READERS[-1], scenario={"agents": agents, "stop_at": "2s"}), json.dumps(reply))
        return results["outcome"]["consensus"]["stake"]["replica"]["weights"], results["warnings"]

    def test_lists_that_share_members_get_a_warning_and_can_be_chosen(self):
        now, later = ([{"account_id": name, "stake": stake + epoch, "epoch": epoch} for name, stake in zip("abc", (40, 30, 20))]
                      for epoch in (0, 1))
        reply = {"result": {"current": now, "next": later}}
        (warning,) = self.stake_of(reply)[1]
        self.assertRegex(warning, r"3 of the 6 records repeat .*`columns: \{ stake: result.current.stake \}`")
        self.assertEqual(([40, 30, 20], []), self.stake_of(reply, columns={"stake": "result.current.stake"}))
        self.assertEqual(([41, 31, 21], []), self.stake_of(reply, column="next.stake"))
        self.assertEqual(([41, 31, 21], []), self.stake_of(reply, where={"epoch": 1}))
        (warning,) = self.stake_of({"now": {"all": now}, "then": {"all": later}}, column="all.stake")[1]
        self.assertIn("stake: now.all.stake }", warning)
        self.assertEqual(([40, 30, 20], []), self.stake_of({"active": now[:2], "jailed": now[2:]}))

    def test_json_is_named_where_only_a_table_is_read(self):
        self.assertIn("the file is in the format JSON", self.refusal(READERS[1], '{"a": {"b": 203}, "b": {"a": 203}}'))


if __name__ == "__main__":
    unittest.main()
