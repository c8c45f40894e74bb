"""Units, dates and text in users' files are read as they are meant, or refused with their cause."""

import unittest

from support import USAGE, CliTest

PBFT = """agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: %s }
"""
REGIONS = "platform: { regions: { file: data } }\n" + PBFT % "{ requests: 2 }"
GRAPH = "platform: { graph: { file: data } }\n" + PBFT % "{ requests: 2 }"
PLATFORM = "platform: { file: data.xml }\n" + PBFT % "{ requests: 2 }"
JOBS = """agents:
  - { group: member, count: 3, stack: [hierarchy_member], hierarchy_member: { heartbeat: 5s } }
  - { group: owner, stack: [job_owner], workload: { replay: { file: data, jobs: true } } }
"""
AUCTION = """agents:
  - { group: seller, stack: [auctioneer], auctioneer: { tasks: %s }, workload: { requests: 1 } }
  - { group: truck, count: 2, stack: [bidder], bidder: { costs: %s } }
"""
WORKFLOW = """agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      roles: [{ skill: %s }, { skill: tri }]
      profiles: [{ first: 0, count: 2, abilities: [50, 90, 0] }, { first: 2, count: 2, abilities: [60, 0, 90] }]
  - { group: owner, stack: [job_owner], job_owner: { job: { file: data } }, workload: { requests: 1 } }
"""
CLUSTER = """<?xml version="1.0" encoding="%s"?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<!-- Five hosts
     in Zürich -->
<platform version="4.1">
  <cluster id="rack" prefix="h" suffix="" radical="0-4" speed="1Gf" bw="1GBps" lat="1ms"/>
</platform>
"""


class UnitsAndText(CliTest):
    def fingerprint(self, scenario, data, name="data"):
        self.write(name, data)
        return self.run_json(self.write("a.yaml", scenario), "--strict")["fingerprint"]

    def refusal(self, scenario, data, name="data"):
        self.write(name, data)
        return " ".join(self.expect(USAGE, self.conclave("validate", self.write("a.yaml", scenario))).stderr.split())

    def test_a_matrix_has_the_unit_of_its_title(self):
        def matrix(title, time):
            return f"{title},Lima,Oslo\nLima,,{time}\nOslo,{time},\n"

        expected = self.fingerprint(REGIONS, matrix("RTT (ms)", 200))
        for title, time in (("RTT (µsec)", 200000), ("RTT (10 ms)", 20), ("RTT (s) (median)", 0.2), ("RTT {us}", 200000),
                            ("RTT between sites", 200)):
            self.assertEqual(expected, self.fingerprint(REGIONS, matrix(title, time)), title)
        self.assertIn("`RTT (ticks)` has the unknown unit `ticks`", self.refusal(REGIONS, matrix("RTT (ticks)", 200)))

    def test_every_word_of_a_title_is_understood(self):
        def edges(title, time):
            return f"source,target,{title}\na,b,{time}\nb,c,{time}\n"

        expected = self.fingerprint(GRAPH, edges("delay (ms)", 20))
        for title, time in (("delay {us}", 20000), ("delay <us>", 20000), ("delay:us", 20000), ("link_delay", 20),
                            ("avg_queue_delay_ms", 20), ("half_rtt_ms", 20), ("twice one-way delay (ms)", 40)):
            self.assertEqual(expected, self.fingerprint(GRAPH, edges(title, time)), title)
        for title, word in (("delay_cs", "cs"), ("delay_micro", "micro"), ("delay_ms_x10", "x10"), ("delay ms per km", "per"),
                            ("latency stddev (ms)", "stddev"), ("std_delay_ms", "std")):
            self.assertRegex(self.refusal(GRAPH, edges(title, 2)), f"unknown word `{word}`.*`columns`")
            chosen = GRAPH.replace("file: data", f"file: data, columns: {{ latency: {title} (10ms) }}")
            self.assertEqual(expected, self.fingerprint(chosen, edges(title, 2)), title)
        self.assertIn("unknown word `half`", self.refusal(GRAPH, edges("rtt_half_ms", 2)))
        self.assertIn("unknown word `cs`", self.refusal(REGIONS, "rtt_cs,Lima,Oslo\nLima,,2\nOslo,2,\n"))

    def test_a_chosen_title_with_a_unit_may_have_any_name(self) -> None:
        chosen = GRAPH.replace("file: data", "file: data, columns: { latency: 3 }")
        expected = self.fingerprint(GRAPH, "from,to,delay_ms\na,b,20\n")
        for title in "delay_backbone_ms", "time in transit (ms)", "half_rtt_ms":
            self.assertEqual(expected, self.fingerprint(chosen, f"from,to,{title}\na,b,20\n"), title)

    def test_no_factor_in_a_title_is_dropped(self) -> None:
        for unit in "kM":
            self.assertIn(f"unknown word `{unit}`", self.refusal(PBFT % "{ replay: data }", f"time_s,bytes ({unit})\n1,20\n"))
        tasks = AUCTION % ("data", "[[1], [2]]")
        self.assertIn("unknown word `thousands`", self.refusal(tasks, "name,reserve (EUR) thousands\nport,70\n"))

        for columns, table in (("agent: 1", "%s,port\nu,2\nv,3\n"),
                               ("agent: 1, task: 2, cost: 3", "who,task,%s\nu,port,2\nv,port,3\n")):
            costs = AUCTION % ("[{ name: port, reserve: 9 }]", f"{{ file: data, columns: {{ {columns} }} }}")
            expected = self.fingerprint(costs, table % "cost")
            for title in "cost in EUR", "fuel_cost_2024", "price per delivery":
                self.assertEqual(expected, self.fingerprint(costs, table % title), title)
            for title in "cost x1000", "cost in thousands", "cost_kEUR", "Kosten in Tsd", "cost 1000 EUR":
                self.assertIn("may be a factor", self.refusal(costs, table % title), title)

    def test_a_task_may_be_called_like_a_missing_value(self) -> None:
        costs = AUCTION % ("[{ name: x, reserve: 9 }]", "{ file: data, columns: { agent: 1 } }")
        self.assertEqual(self.fingerprint(costs, "who,x (EUR)\nu,2\nv,3\n"),
                         self.fingerprint(costs, "who,x\nu,2\nv,3\n"))

    def test_the_brackets_of_a_count_are_understood(self):
        log = "submit_time (s),run_time (s),%s\n0,3,1\n"
        expected = self.fingerprint(JOBS, log % "cores")
        self.assertEqual(expected, self.fingerprint(JOBS, log % "cores (requested)"))
        self.assertIn("unknown unit `x16`", self.refusal(JOBS, log % "cores (x16)"))
        chosen = JOBS.replace("jobs: true", "jobs: true, columns: { cores: cores (1) }")
        self.assertEqual(expected, self.fingerprint(chosen, log % "cores (x16)"))

    def test_a_fact_has_the_unit_of_its_title(self):
        scenario = """agents:
  - { group: board, count: 4, stack: [pbft], pbft: { context: { facts: { age: 200ms } } } }
  - { group: planner, stack: [consensus_client], consensus_client: { proposals: data }, workload: { requests: 1 } }
"""
        self.assertEqual(self.fingerprint(scenario, "name,age,mass\nplan,200ms,5\n"),
                         self.fingerprint(scenario, "name,age (10ms),mass (kg)\nplan,20,5\n"))
        self.fingerprint(scenario.replace("200ms", "120s"), "name,age (min)\nplan,2\n")
        for unit in "ppm", "‰", "k":
            self.assertIn(f"unknown unit `{unit}`", self.refusal(scenario, f"name,age (s),defects ({unit})\nplan,1,5\n"))

    def test_an_unread_column_is_named_whatever_its_unit(self):
        self.write("data", "source,target,delay (ms),uplink\na,b,2,10 Mibit\n")
        self.assertIn("are not read: `uplink`", " ".join(self.run_json(self.write("a.yaml", GRAPH))["notes"]))

    def test_a_no_break_space_separates_the_words_of_dot(self):
        scenario = JOBS.replace("workload: { replay: { file: data, jobs: true } }",
                                "job_owner: { job: { file: data } }, workload: { requests: 1 }")
        graph = "digraph {\n  node [size=1e9]; a -> b; b -> c\n}\n"
        self.assertEqual(self.fingerprint(scenario, graph), self.fingerprint(scenario, graph.replace("; b ", ";\u00a0b\u00a0")))

    def test_tracks_refuse_labels_that_are_merely_similar(self):
        scenario = """stop_at: 2s
agents: [{ group: peer, count: 3, stack: [traffic], places: { file: data }, workload: { requests: 1 } }]
"""
        self.assertIn("`ann` and `ann.` may be one agent or two",
                      self.refusal(scenario, "agent,time (s),x,y\nann,0,0,0\nann.,1,2,2\nbob,0,5,5\n"))

    def test_round_trips_have_one_region_for_all_spellings(self):
        rows = "from,to,rtt_ms\nLima,Oslo,20\n%s,Pune,30\nOslo,Pune,15\n"
        self.assertEqual(self.fingerprint(REGIONS, rows % "Lima"), self.fingerprint(REGIONS, rows % "LIMA"))

    def test_a_factor_multiplies_and_bits_per_second_are_read(self):
        def edges(titles, values):
            return f"source,target,{titles}\n" + "".join(f"{a},{b},{values}\n" for a, b in zip("abcd", "bcde"))

        self.assertEqual(self.fingerprint(GRAPH, edges("delay (ms),bandwidth (Mbps)", "20,2")),
                         self.fingerprint(GRAPH, edges("delay (10ms),capacity (Gb/s)", "2,0.002")))
        self.assertIn("unknown unit `MB/S`", self.refusal(GRAPH, edges("DELAY (MS),CAPACITY (MB/S)", "20,2")))

    def test_a_factor_of_money_multiplies(self):
        self.write("costs.csv", "truck,port\nAnna,700\nCarl,900\n")
        tasks = AUCTION % ("data", "costs.csv")
        expected = self.fingerprint(tasks, "name,Reserve (EUR)\nport,2000\n")
        self.assertEqual(expected, self.fingerprint(tasks, "name,Reserve (1000 EUR)\nport,2\n"))
        for unit in "kEUR", "$000", "in thousands", "2024 USD", "x1000", "k", "'000", "EUR in millions", "$ m":
            self.assertIn(f"unknown unit `{unit}`", self.refusal(tasks, f"name,Reserve ({unit})\nport,2\n"))

        costs = AUCTION % ("[{ name: port, reserve: 2000 }]", "data")
        for header in "truck,port (100 EUR)", "cost (100 EUR),port":
            self.assertEqual(expected, self.fingerprint(costs, f"{header}\nAnna,7\nCarl,9\n"), header)

    def test_a_job_log_does_not_take_seconds_for_another_unit(self):
        self.assertEqual(self.fingerprint(JOBS, "submit_time (s),run_time (s)\n0,3\n4,6\n"),
                         self.fingerprint(JOBS, "submit_time (s),run_time (min.)\n0,0.05\n4,0.1\n"))
        self.assertIn("unknown unit `Minuten`", self.refusal(JOBS, "submit_time (s),run_time (Minuten)\n0,1\n"))

    def test_ambiguous_dates_are_refused(self):
        serial = "45364.9999,1\n45365.0001,1\n"
        self.assertIn("a spreadsheet's dates", self.refusal(JOBS, "submit_time,run_time (s)\n" + serial))
        self.assertEqual(self.fingerprint(JOBS, "submit_time (s),run_time (s)\n0,1\n17.28,1\n"),
                         self.fingerprint(JOBS, "submit_time (days),run_time (s)\n" + serial))
        self.assertIn("has the day or the year first; write dates as `2024-03-04`",
                      self.refusal(JOBS, "submit_time,run_time (s)\n17/06/09 23:59:58,1\n17/06/10 00:00:01,1\n"))
        self.assertIn("has the day or the month first",
                      self.refusal(JOBS, "submit_time (s),start,end\n0,03/04/2024 23:59:59,04/04/2024 00:00:01\n"))

    def test_where_finds_equal_text_in_joined_exports(self):
        scenario = PBFT % "{ replay: { file: data, where: { city: zürich } } }"
        exports = "\ufefftime (s),city\n1,Zürich\n2,ZÜRICH\n\ufefftime (s),city\n3,Zu\u0308rich\n4,zürich\n5,Bern\n"
        self.assertEqual(self.fingerprint(PBFT % "{ replay: { file: data } }", "time (s)\n1\n2\n3\n4\n"),
                         self.fingerprint(scenario, exports))

    def test_a_task_finds_its_costs_in_any_letter_case(self):
        scenario = """agents:
  - { group: seller, stack: [auctioneer], auctioneer: { tasks: [{ name: Zürich, reserve: 50 }] }, workload: { requests: 1 } }
  - { group: truck, count: 2, stack: [bidder], bidder: { costs: { file: data } } }
"""
        self.write("data", "truck,Bern,ZÜRICH\nAnna,1,7\nCarl,2,9\n")
        self.assertEqual("pass", self.run_json(self.write("a.yaml", scenario), "--strict")["verdict"])

    def test_a_workflow_keeps_its_skills_in_any_encoding(self):
        def dax(encoding, skill="rédaction"):
            jobs = "".join(f'<job id="A{number}" name="{skill}" runtime="1"/>' for number in range(3))
            return f'<?xml version="1.0" encoding="{encoding}"?>\n<adag name="w">{jobs}</adag>'.encode(encoding)

        scenario = WORKFLOW % "rédaction"
        expected = self.fingerprint(scenario, dax("UTF-8"))
        for data in (dax("ISO-8859-1"), dax("windows-1252"), dax("ISO-8859-15"), dax("UTF-16"),
                     dax("UTF-8").replace(b"UTF-8", b"utf-16"), dax("UTF-8", "re\u0301daction")):
            self.assertEqual(expected, self.fingerprint(scenario, data))
        self.fingerprint(WORKFLOW % "re\u0301daction", dax("UTF-8"))  # `--strict` fails if no task has a role's skill.
        self.assertIn("line 2: the byte 0xe9 is not text in UTF-8",
                      self.refusal(scenario, 'digraph {\na [label="rédaction"] }'.encode("latin-1")))

    def test_a_platform_can_be_in_utf_16_and_its_errors_have_their_lines(self):
        self.assertEqual(self.fingerprint(PLATFORM, CLUSTER % "UTF-8", "data.xml"),
                         self.fingerprint(PLATFORM, (CLUSTER % "UTF-16").encode("utf-16"), "data.xml"))
        for old, new, words in (("radical", "range", "data.xml:6"), ('"1ms"', "1ms", "line 6: invalid XML")):
            self.assertIn(words, self.refusal(PLATFORM, CLUSTER.replace(old, new) % "UTF-8", "data.xml"))


if __name__ == "__main__":
    unittest.main()
