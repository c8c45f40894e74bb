"""A replayed table gives exactly its arrival times and sizes, however its timestamps are written."""

import gzip
import json
import random
import unittest

from sizes import in_both_sizes, sample
from support import OK, USAGE, work_counts
from workload_support import SECOND, WorkloadTest, senders

# Each has a request at 0 s, 1.5 s and 62 s.
SAME_TIMES = {
    "seconds": "time (s)\n0\n1.5\n62\n",
    "unit in the name": "id,arrival_time_ms\n1,0\n2,1500\n3,62000\n",
    "units in the cells": "at\n0s\n1500 ms\n62s\n",
    "row of units": "Time;Note\nms;\n0;a\n1500;b\n62000;c\n",
    "no header": "0s\n1.5s\n62s\n",
    "numpy": "# time_s size_bytes\n0.000000000000000000e+00 1.0e+00\n1.5e+00 1\n6.2e+01 1\n",
    "spreadsheet": "\ufeffRequests of Monday;;\r\n\r\nTime (s);User;\r\n0;a;\r\n1,5;b;\r\n;;\r\n62;c;\r\n",
    "unsorted": "time (s)\n62\n0\n1.5\n",
    "seven decimals": "TIMESTAMP,N\n2023-12-31 23:59:00.9799600,4\n2023-12-31 23:59:02.4799600,3\n2024-01-01 00:00:02.9799600,1",
    "zones": "timestamp\n2024-03-31T00:59:00Z\n2024-03-31T01:59:01.5+01:00\n2024-03-30T20:00:02-0500\n",
    "leap day": "timestamp\n2024/02/29 23:59\n2024/02/29 23:59:01.5\n2024/03/01 00:00:02\n",
    "day first": "Date;Time\n31.01.2024;23:59:00\n31.01.2024;23:59:01,5\n01.02.2024;00:00:02\n",
    "month first": "time\n1/31/2024 11:59:00 PM\n1/31/2024 11:59:01.5 PM\n2/1/2024 12:00:02 AM\n",
    "one ambiguous date": "time\n03/04/24 10:00:00\n03/04/24 10:00:01.5\n03/04/24 10:01:02\n",
    "web server": "time\n[04/Mar/2024:10:00:00 +0100]\n[04/Mar/2024:10:00:01.5 +0100]\n[04/Mar/2024:10:01:02 +0100]\n",
    "syslog": "time\nMar 31 23:59:00\nMar 31 23:59:01.5\nApr  1 00:00:02\n",
    "no year": "time\n03/04 10:00:00.0\n03/04 10:00:01.5\n03/04 10:01:02.0\n",
    "short year": "time\n04/Mar/24:10:00:00\n04/Mar/24:10:00:01.5\n04/Mar/24:10:01:02\n",
    "HTTP": 'date\n"Mon, 4 Mar 2024 10:00:00 GMT"\n"Mon, 4 Mar 2024 10:00:01.5 GMT"\n"Mon, 4 Mar 2024 10:01:02 GMT"\n',
    "ctime": "time\nSun Mar 31 23:59:00 2024\nSun Mar 31 23:59:01.5 2024\nMon Apr  1 00:00:02 2024\n",
    "date": "time\nSun Mar 31 01:59:00 CET 2024\nSun Mar 31 01:59:01.5 CET 2024\nSun Mar 31 03:00:02 CEST 2024\n",
    "ISO without separators": "time\n20231231T235900Z\n20231231T235901.5Z\n20240101T010002+0100\n",
    "access log": "".join(f'10.0.0.1 - ada [04/Mar/2024:10:{time} +0100] "GET /a,b HTTP/1.1" 200 {size} "-" "x; y"\n'
                          for time, size in (("00:00", 5), ("00:01.5", "-"), ("01:02", 7))),
    "W3C log": "#Version: 1.0\n#Fields: date time cs-method sc-status\n" + "".join(
        f"2024-03-04 10:{time} GET 200\n" for time in ("00:00", "00:01.5", "01:02")),
    "IIS": "#Fields: date time cs(User-Agent)\n2024-03-04 10:00:00 a;+b\n2024-03-04 10:00:01.5 a;+b,+c\n"
           "#Date: 2024-03-04 10:01:00\n#Fields: s-port cs(User-Agent) date time\n80 a;+b 2024-03-04 10:01:02\n",
    "CloudFront": "#Fields: date time agent\n" + "".join(f"2024-03-04\t10:{time}\ta;b\n" for time in ("00:00", "00:01.5", "01:02")),
    "Zeek": "#separator \\x09\n#fields\tts\tagent\n#types\ttime\tstring\n" + "".join(
        f"17000000{time}\ta (b; c d)\n" for time in ("00.0", "01.5", "62.0")) + "#close\t2023-11-14-22-15-00\n",
    "response times": "date,time_ms\n2024-03-04 10:00:00,120\n2024-03-04 10:00:01.5,20\n2024-03-04 10:01:02,45\n",
    "finer than the dates": "date,time_ms\n2024-03-04 10:00:00,0\n2024-03-04 10:00:01,1500\n2024-03-04 10:01:02,62000\n",
    "time of day": "time\n9:59:00\n09:59:01.500\n10:00:02\n",
    "timedelta": "time\n0 days 00:00:00\n0 days 00:00:01.500000\n0 days 00:01:02\n",
    "Unix seconds": "ts\n1700000000.123456789\n1700000001.623456789\n1700000062.123456789\n",
    "Unix milliseconds": "timestamp\n1700000000000\n1700000001500\n1700000062000\n",
    "Unix nanoseconds": "timestamp\n1700000000000000001\n1700000001500000001\n1700000062000000001\n",
}
BAD = [
    ("time (s),size (B)\n1,2\nsoon,3\n", "line 3, column 1: `soon` is not a time"),
    ("time (s),size (B)\n1,2\n2,-3\n", "line 3, column 2: `-3` is negative"),
    ("time (s),size (B)\n1,2\n2,\n", "line 3, column 2: the size is missing"),
    ("time (s),size (B)\n1,2\n2,5,3\n", "line 3, column 3: the row has 3 cells"),
    ("time (s),size\n1,2\n", "line 2, column 2: `2` lacks its unit"),
    ("time (s),size\n1,2GiB\n", "above the largest payload"),
    ("time\n1.5\n", "line 2, column 1: `1.5` lacks its unit"),
    ("time\n1700000000\n17\n", "line 3, column 1: `17` is not a Unix time"),
    ("time (s)\n1e400\n", "is too large"),
    ("time\n2023-02-29 10:00\n", "does not exist"),
    ("time\n03/04/2024 10:00\n04/04/2024 10:00\n", "whether `04/04/2024 10:00` has the day or the month first"),
    ("time\n2024-03-04T10:00Z\n2024-03-04T10:01\n", "line 3, column 1: `2024-03-04T10:01` cannot be compared"),
    ("time\nFeb 28 23:59:59\nMar  1 00:00:01\n", "line 3, column 1: the time between `Mar  1 00:00:01` and"),
    ("time\nDec 31 23:59:59\nJan  1 00:00:01\n", "depends on the year"),
    ("time\n23:59:59\n00:00:01\n", "may be on another day"),
    ("time\n1970-01-01 00:00\n2024-03-04 10:00\n", "line 3, column 1: `2024-03-04 10:00` is too long after"),
    ("time,timestamp\n1s,2s\n", "both `time` and `timestamp` can be meant"),
    ("when,what\n1s,a\n", "there is no column `time` or `timestamp`"),
    ("[pid: 88|app: 0] 10.0.0.1 () {34 vars} [Mon Mar  4 10:00:00 2024] GET / => 5 bytes\n" * 3, "kind of log is not supported"),
    ("Mar  4 10:00:00 lb haproxy[6]: 10.0.0.1:55 web 200 74 \"GET /\"\n" * 3, "kind of log is not supported"),
    ("time (s),requests\n0,2.5\n", "line 2, column 2: found `2.5`, expected a whole number of requests"),
    ("time (s),requests\n0,many\n1,2\n", "line 2, column 2: found `many`"),
    ("time (s),requests\n0,4000000000\n", "set the workload's `duration` or `requests`"),
    ("time\n", "there are no rows"),
    ("", "the file is empty"),
]


class Replay(WorkloadTest):
    def test_counts_are_spread_over_their_interval(self):
        self.write("t", "time (s),requests,hits,site\n0,4,1,a\n0,1,1,b\n8,0,1,a\n24,2,2,a\n")
        for keys, replay, seconds in (({}, {}, [0, 0, 2, 4, 6, 24, 28]), ({"requests": 3}, {}, [0, 0, 2]),
                                      ({"duration": "3s"}, {"speed": 2}, [0, 0, 1, 2]), ({}, {"count": "none"}, [0, 0, 8, 24]),
                                      ({}, {"count": "hits", "interval": "2s", "where": {"site": "a"}}, [0, 8, 24, 25])):
            with self.subTest(**keys, **replay):
                self.assertEqual([[each * SECOND for each in seconds]], self.times({"replay": {"file": "t", **replay}, **keys}))
                self.assertEqual(len(seconds), self.run_json("out/scenario.yaml")["work"]["messages"]["offered"])

    def test_a_selection_keeps_the_origin_and_the_interval_of_the_file(self):
        self.write("t", "time,requests,site\n10:00:00,1,a\n10:00:02,2,b\n10:00:10,1,b\n")
        workload = {"replay": {"file": "t", "where": {"site": ["b", "z"]}}}
        self.assertEqual([[2 * SECOND, 3 * SECOND, 10 * SECOND]], self.times(workload))
        self.assertIn("t: `where`: no row has `z` as `site`", self.report(senders(workload))["notes"])

    def test_times_and_sizes_are_exact(self):
        draws = random.Random(1)
        times = sorted(draws.randrange(100 * SECOND) for _ in range(300)) + [100 * SECOND] * 3
        sizes = [draws.randrange(10_000) for _ in times]
        rows = (f"{time // SECOND}.{time % SECOND:09},{size}\n" for time, size in zip(times, sizes))
        self.write("t.csv", "time (s),bytes\n" + "".join(rows))
        self.assertEqual([times], self.times({"replay": "t.csv"}))
        self.assertEqual(sizes, self.sizes({"replay": "t.csv"}))
        self.assertEqual([[time + SECOND for time in times[rank::4]] for rank in range(4)],
                         self.times({"replay": "t.csv", "start": "1s"}, count=4))

    def test_timestamps_as_people_record_them(self):
        for name, table in [*SAME_TIMES.items(), ("gzip", gzip.compress(SAME_TIMES["zones"].encode()))]:
            with self.subTest(name):
                self.write("t.csv", table)
                self.assertEqual([[0, 1_500_000_000, 62 * SECOND]], self.times({"replay": "t.csv"}))

    def test_options_select_columns_units_speed_and_rows(self):
        self.write("t.csv", "Sent,ContextTokens,size\n10,100,1\n20,7,1\n40,3,1\n80,1,1\n")
        replay = {"file": "t.csv", "time": "sent", "time_unit": "100ms", "payload": "ContextTokens", "payload_unit": "4B",
                  "speed": 0.5}
        self.assertEqual([[2 * SECOND, 4 * SECOND, 8 * SECOND]], self.times({"replay": replay, "duration": "16s"}))
        self.assertEqual([400, 28], self.sizes({"replay": replay, "requests": 2}))
        self.assertEqual([9] * 4, self.sizes({"replay": {"file": "t.csv", "time": "Sent", "time_unit": "1s"}, "payload": "9B"}))
        self.assertIn("did you mean `ContextTokens`?", self.refused({"replay": {**replay, "payload": "ContextToken"}}))
        self.assertIn("`every` has no effect with `replay`", self.refused({"replay": replay, "every": "1s"}))

    def test_sizes_come_from_records_and_access_logs(self):
        self.write("t.json", '{"time_s": 0, "size_bytes": 5}\n{"time_s": 1, "size_bytes": 9}\n')
        self.assertEqual([5, 9], self.sizes({"replay": "t.json"}))
        self.write("t.json", '{"time_s": 0, "payload": {"a": 1}, "size": 3}\n')
        self.assertEqual([0], self.sizes({"replay": "t.json"}))
        self.write("t.log", SAME_TIMES["access log"])
        self.assertEqual([5, 0, 7], self.sizes({"replay": {"file": "t.log", "payload": "response_bytes"}}))

    def test_agents_without_a_row_and_the_recorded_scenario(self):
        self.write("t.csv", "time,size\n1s,1kB\n2s,3kB\n")
        report = self.report(senders({"replay": "t.csv"}, count=5))
        self.assertEqual(work_counts(offered=2, completed=2), report["work"]["messages"])
        self.assertEqual(report["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_a_bad_row_is_an_error_with_its_position(self):
        for table, message in BAD:
            with self.subTest(table):
                self.write("t.csv", table)
                self.assertIn(message, self.refused({"replay": "t.csv"}))

    @in_both_sizes
    def test_damaged_tables_are_read_or_refused(self):
        draws = random.Random(2)
        self.write("s.yaml", json.dumps(senders({"replay": "t.csv"})))
        for table in sample(3 * list(SAME_TIMES.values()), 7):
            at = draws.randrange(len(table) // 3, len(table))
            damaged = table[:at] + draws.choice(["", "9" * 25, *"-+:/.,T \n\"e"]) + table[at + draws.randrange(3):]
            self.write("t.csv", damaged)
            self.assertIn(self.conclave("validate", "s.yaml").returncode, (OK, USAGE), damaged)

    def test_the_last_of_many_rows_is_checked(self):
        self.write("t.csv", "time (ms)\n" + "".join(f"{row}\n" for row in range(100_000)) + "?\n")
        self.assertIn("line 100002, column 1", self.refused({"replay": "t.csv"}))


if __name__ == "__main__":
    unittest.main()
