"""Programs get the verdict that Maelstrom would give: life cycle, messages, the program's environment, and options."""

import json
import pathlib
import re
import signal
import subprocess
import time
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, USAGE, CliTest, clean_environment, end, wait_until

QUIRKS = PROJECT / "tests/programs/quirks.py"
WORKLOADS = pathlib.Path(PROGRAM).parent / "tests/programs/conclave_workloads"


class FidelityTest(CliTest):
    def command(self, workload, argument, *options, node=QUIRKS):
        defaults = {"--node-count": 2, "--time-limit": 1, "--rate": 20}
        if "--nodes" in options:
            del defaults["--node-count"]
        missing = [word for option in defaults.items() if option[0] not in options for word in option]
        return self.conclave("maelstrom", "test", "-w", workload, "--bin", node, *missing, *options, "--", argument)

    def report(self, workload, argument, *options, node=QUIRKS, code=OK):
        result = self.command(workload, argument, "--json", "--out", "out", *options, node=node)
        return json.loads(self.expect(code, result).stdout)

    def result(self, name):
        return (self.folder / "out" / name).read_text()

    def scenario(self, workload, argument, *options, node=QUIRKS):
        return self.expect(OK, self.command(workload, argument, "--scenario", *options, node=node)).stdout

    def detail(self, report, name):
        return next(check["detail"] for check in report["checks"] if check["name"] == name)


class LifeCycle(FidelityTest):
    def test_clients_wait_for_all_nodes_and_then_get_the_whole_time_limit(self):
        self.assertGreater(self.report("broadcast", "slow-init")["outcome"]["maelstrom"]["ok"], 12)

    def test_every_node_gets_the_topology_once(self):
        for clients in (1, 6):
            self.report("broadcast", "none", "--node-count", 3, "--concurrency", clients, "--latency", 300)

    def test_handshakes_and_envelopes_are_validated(self):
        for quirk, words in (("no-init-ok", "`init_ok` within 10 s"), ("init-error", "is not `init_ok`"),
                             ("no-topology-ok", "`topology_ok` within 5 s"), ("topology-error", "is not `topology_ok`"),
                             ("extra-key", "`hops`"), ("null-src", "`src` is missing"), ("unknown-src", "`nobody`")):
            with self.subTest(quirk):
                report = self.report("broadcast", quirk, "--node-count", 1, code=CHECK_FAILED)
                self.assertIn(words, self.detail(report, "programs"))
                self.assertEqual(report["work"], {})
        self.report("broadcast", "id", "--node-count", 1)

    def test_a_node_that_is_down_from_the_start_blocks_no_client(self):
        text = self.scenario("unique-ids", "none", "--availability", "total")
        for at in ("0s", "1us"):
            self.write("down.yaml", text.replace("faults:\n", f'faults:\n  - {{ behaviour: crash, agents: "n[0]", at: {at} }}\n'))
            report = self.run_json("down.yaml")
            self.assertGreater(report["work"]["operations"]["completed"], 4)
            self.assertEqual(report["work"]["operations"]["failed"], 1)
            self.assertIn("was down", report["causes"][0])

    def test_the_first_partition_starts_with_the_operations_and_every_ring_cuts_links(self):
        for nodes in (2, 3, 4, 5, 6, 7, 10):
            text = self.scenario("broadcast", "none", "--node-count", nodes, "--nemesis", "partition", "--time-limit", 600)
            self.assertEqual(re.search(r"link: partition.*from: (\w+)", text)[1], re.search(r"start: (\w+)", text)[1])
            rings = {}
            for senders, start in re.findall(r"link: partition, senders: \[(.*)\], receivers.*from: (\w+)", text):
                rings.setdefault(start, []).append(senders.count("n["))
            self.assertEqual(bool(rings), nodes > 2)
            for unheard in rings.values():
                self.assertEqual(len(unheard), nodes)
                self.assertTrue(all(0 < count < nodes / 2 for count in unheard), unheard)

    def test_a_nemesis_that_never_acted_is_a_warning(self):
        warnings = self.report("unique-ids", "none", "--nemesis", "partition")["warnings"]
        self.assertEqual([warning.split(":")[0] for warning in warnings], ["the nemesis `partition` never acted"])
        self.expect(USAGE, self.command("broadcast", "none", "--nemesis", "partition", "--node-count", 1))
        self.assertEqual(self.report("broadcast", "none", "--nemesis", "partition", code=CHECK_FAILED)["warnings"], [])

    def test_messages_are_counted_until_the_final_reads(self):
        text = self.scenario("broadcast", "ticks", "--time-limit", 2.5)
        head, tail = text.split("expect: {")
        self.write("ticks.yaml", head + "expect: { values: { outcome.maelstrom.stable_latency_ns.max: 100ms..1s }," + tail)
        self.expect(OK, self.conclave("test", "ticks.yaml"))
        outcome = self.run_json("ticks.yaml")["outcome"]["maelstrom"]
        self.assertEqual(outcome["between_servers"], 12 * 4)
        self.assertLess(outcome["stable_latency_ns"]["p50"], outcome["stable_latency_ns"]["max"])


class Messages(FidelityTest):
    def test_forwarded_requests_keep_their_source(self):
        report = self.report("lin-kv", "lin-kv", "--node-count", 3, node=WORKLOADS)
        self.assertEqual(report["work"]["operations"]["completed"], report["work"]["operations"]["offered"])
        self.assertIn('"forwarded_message"', self.result("trace.jsonl"))

    def test_null_is_an_empty_list(self):
        report = self.report("broadcast", "deaf", code=CHECK_FAILED)
        self.assertIn("lost", self.detail(report, "set_full"))
        self.assertEqual(report["outcome"]["maelstrom"]["ok"], report["outcome"]["maelstrom"]["operations"])

    def test_wide_integers_pass_through_clients_and_services(self):
        self.report("unique-ids", "wide")
        self.assertIn(str((1 << 100) + 1), self.result("trace.jsonl"))

    def test_seq_kv_is_sequentially_consistent(self):
        self.report("unique-ids", "seq-kv", "--node-count", 3, "--rate", 100)


class Environment(FidelityTest):
    def test_nodes_and_seeds_differ_but_runs_repeat(self):
        for quirk in ("clock", "pid", "urandom"):
            with self.subTest(quirk):
                ids = set()
                for options in (("--twice",), ("--seed", 2)):
                    self.report("unique-ids", quirk, *options)
                    ids.add(frozenset(re.findall(r'"id":\[(.*?),1\]', self.result("trace.jsonl"))))
                self.assertEqual([len(each) for each in ids], [2, 2])

    @in_both_sizes
    def test_wrapper_scripts_and_pipelines(self):
        lines = ('{} "$@" | tee output', 'tee input | {} "$@" | cat', '{} "$@"; exit',
                 'while read -r line; do echo "$line"; done | {} "$@"',
                 'for i in $(seq 30); do word=$(echo "$i" | cat); done; exec {} "$@"')
        for line in sample(lines, 2, first=1):
            with self.subTest(line):
                node = self.write("node", "#!/bin/sh\n" + line.format(WORKLOADS) + "\n")
                node.chmod(0o755)
                self.report("broadcast", "broadcast", "--availability", "total", "--twice", "--rate", 8, node=node)

    def test_a_node_that_waits_in_select_wakes_the_next_stage_of_a_pipeline(self):
        echo = self.write("echo.py", """import json, select, sys
while select.select([0], [], []):
    request = json.loads(sys.stdin.readline())
    body = dict(request["body"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"])
    print(json.dumps(dict(src="n0", dest=request["src"], body=body)), flush=True)
""")
        for stage in ("sed -u s/zzz/y/", 'while read -r line; do echo "$line"; done'):
            with self.subTest(stage):
                node = self.write("node", f"#!/bin/sh\n/usr/bin/python3 -SE {echo} | {stage}\n")
                node.chmod(0o755)
                self.report("echo", "none", "--node-count", 1, "--rate", 5, "--twice", node=node)

    def test_the_busy_limit_counts_cpu_time(self):
        text = self.scenario("unique-ids", "waits-for-file", "--node-count", 1).replace("disk: kept", "busy_limit: 400ms")
        self.write("busy.yaml", text.replace('"waits-for-file"', f'"waits-for-file", "{self.folder}"'))
        self.assertIn("still busy after 0.4 s", self.detail(self.run_json("busy.yaml", code=CHECK_FAILED), "programs"))
        (self.folder / "busy").unlink()
        run = subprocess.Popen([PROGRAM, "run", "busy.yaml"], cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, run)
        wait_until((self.folder / "busy").exists, "the node to be busy")
        run.send_signal(signal.SIGSTOP)  # the node stops too, at its next system call
        time.sleep(1)
        run.send_signal(signal.SIGCONT)
        time.sleep(0.05)
        self.write("go", "")
        self.assertEqual(run.wait(), OK, run.stdout.read())

    def test_the_next_run_removes_the_folders_of_a_killed_one_but_not_of_a_running_one(self):
        text = self.scenario("unique-ids", "waits-for-file", "--node-count", 1)
        self.write("busy.yaml", text.replace('"waits-for-file"', f'"waits-for-file", "{self.folder}"'))
        self.write("other.yaml", self.scenario("broadcast", "none", "--node-count", 1))
        (temporary := self.folder / "tmp").mkdir()
        environment = {"TMPDIR": str(temporary)}

        run = subprocess.Popen([PROGRAM, "run", "busy.yaml"], cwd=self.folder, env=clean_environment(environment),
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, run)
        wait_until((self.folder / "busy").exists, "the node to be busy")
        self.run_json("other.yaml", environment=environment)
        self.assertEqual(1, len(list(temporary.iterdir())))

        run.kill()
        run.wait()
        self.run_json("other.yaml", environment=environment)
        self.assertEqual([], list(temporary.iterdir()))

    def test_a_kill_keeps_the_disk_and_loses_the_memory(self):
        kill = ("--node-count", 1, "--concurrency", 8, "--time-limit", 15, "--rate", 5, "--nemesis", "kill",
                "--nemesis-interval", 3)
        self.report("broadcast", "durable", *kill)
        self.assertGreater(self.result("node-logs/n0.log").count("started as"), 2)
        for quirk, options in (("none", ()), ("durable", ("--disk", "lost"))):
            self.assertIn("lost", self.detail(self.report("broadcast", quirk, *kill, *options, code=CHECK_FAILED), "set_full"))


class Diagnostics(FidelityTest):
    def script(self, body, interpreter="/usr/bin/python3 -SE"):
        node = self.write("node", f"#!{interpreter}\n{body}")
        node.chmod(0o755)
        return node

    def problem(self, node, argument="none"):
        return self.detail(self.report("echo", argument, "--node-count", 1, node=node, code=CHECK_FAILED), "programs")

    def test_a_missing_init_ok_has_a_cause(self):
        for dest, reply, end_of_line, flush, words in (
                (None, {}, "\n", True, "no `in_reply_to`, expected 1"), (None, {"in_reply_to": "1"}, "\n", True, '"1", expected 1'),
                ("c0", {"in_reply_to": 1}, "\n", True, "has `dest` `c0`"), (None, {"in_reply_to": 1}, "", True, "no newline"),
                (None, {"in_reply_to": 1}, "\n", False, "flush")):
            with self.subTest(words):
                node = self.script(f"""import json, sys
request = json.loads(sys.stdin.readline())
reply = dict(src="n0", dest={dest!r} or request["src"], body=dict({reply!r}, type="init_ok"))
print(json.dumps(reply), end={end_of_line!r}, flush={flush})
sys.stdin.read()
""")
                self.assertIn(words, self.problem(node))

    def test_a_failed_launch_has_a_cause(self):
        for interpreter, words in (("/bin/sh\r", "CRLF"), ("/usr/bin/env sh\r", "CRLF"), ("/no/sh -e", "interpreter `/no/sh`")):
            self.assertIn(words, self.problem(self.script("", interpreter)))
        self.assertIn("`node` is a relative path", self.problem("/bin/sh", "node"))
        self.assertIn("is a folder", self.expect(USAGE, self.command("echo", "none", node=self.folder)).stderr)

    def test_failed_final_reads_are_reported(self):
        node = self.script("""import json, sys, time
seen, start = [], time.time()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    seen += [body["message"]] if "message" in body else []
    reply = dict(type=body["type"] + "_ok", in_reply_to=body["msg_id"], **({"messages": seen} if body["type"] == "read" else {}))
    if time.time() < start + 5:
        print(json.dumps(dict(src="n0", dest=request["src"], body=reply)), flush=True)
""")
        report = self.report("broadcast", "none", "--node-count", 1, node=node, code=CHECK_FAILED)
        self.assertIn("no final read succeeded", self.detail(report, "set_full"))
        self.assertIn("no final read succeeded", report["warnings"][-1])
        self.assertEqual(["no_mistakes"], [check["name"] for check in report["checks"] if check["verdict"] == "fail"])

    def test_an_unanswered_echo_is_explained(self):
        node = self.script("""import json, sys
request = json.loads(sys.stdin.readline())
print(json.dumps(dict(src="n0", dest=request["src"], body=dict(type="init_ok", in_reply_to=1))), flush=True)
sys.stdin.read()
""")
        report = self.report("echo", "none", "--node-count", 1, node=node, code=CHECK_FAILED)
        self.assertIn("failed: no answer in time", self.detail(report, "echoes"))
        self.assertIn("count as `info`", report["causes"][-1])


class Options(FidelityTest):
    def test_only_unchanged_logs_of_the_previous_run_are_removed(self):
        self.report("echo", "echo", "--node-count", 4, node=WORKLOADS)
        self.write("out/node-logs/n2.log", "edited")
        self.write("out/node-logs/n7.log", "")
        self.report("echo", "echo", "--node-count", 1, node=WORKLOADS)
        self.assertEqual(self.files(self.folder / "out/node-logs"), [".conclave-logs", "n0.log", "n2.log", "n7.log"])

    def test_commands_of_the_tutorial_are_accepted(self):
        for options in ("-w echo --nodes n1 --log-stderr", "-w broadcast --topology tree --nemesis partition",
                        "-w lin-kv --node-count 3 --concurrency 2n --rate 0 --log-stderr",
                        "-w lin-kv --node-count 3 --concurrency 10n --nemesis partition --nemesis-interval 3 --test-count 5",
                        "-w broadcast --node-count 25 --rate 100 --latency 100 --latency-dist exponential",
                        "-w txn-list-append --consistency-models read-atomic,repeatable-read,strong-session-serializable"):
            with self.subTest(options):
                text = self.expect(OK, self.conclave("maelstrom", "test", *options.split(), "--bin", QUIRKS, "--scenario")).stdout
                self.expect(OK, self.conclave("validate", self.write("test.yaml", text)))

    def test_each_node_has_its_name_and_its_log(self):
        result = self.expect(OK, self.command("broadcast", "none", "--nodes", "left, right", "--log-stderr", "--out", "out"))
        self.assertEqual(self.files(self.folder / "out/node-logs"), [".conclave-logs", "left.log", "right.log"])
        self.assertEqual((self.folder / "out/node-logs/right.log").read_text(), "started as right of left right\n")
        self.assertIn("right: started as right", result.stderr)
        for names, words in (("a,a", "two nodes"), ("a,c0", "c[0]"), ("../a", "not a valid name"), ("a,,b", "not a valid name")):
            self.assertIn(words, self.expect(USAGE, self.command("broadcast", "none", "--nodes", names)).stderr)

    def test_rate_zero(self):
        self.assertEqual(self.report("lin-kv", "none", "--rate", 0, code=CHECK_FAILED)["work"], {})

    def test_a_test_that_happens_to_make_no_operation_fails(self):
        report = self.report("echo", "echo", "--rate", 0.01, node=WORKLOADS, code=CHECK_FAILED)
        self.assertIn("vacuous", [check["state"] for check in report["checks"] if check["name"] == "operations"])

    def test_test_count_stops_at_the_first_failure(self):
        result = self.command("echo", "echo", "--test-count", 2, "--seed", 5, "--twice", "--out", "out", node=WORKLOADS)
        self.assertEqual(self.expect(OK, result).stdout.count("the same fingerprint"), 2)
        self.assertEqual(sorted(path.name for path in (self.folder / "out").iterdir()), ["maelstrom-echo-5", "maelstrom-echo-6"])
        result = self.command("broadcast", "deaf", "--test-count", 3, "--json")
        self.assertEqual(len(self.expect(CHECK_FAILED, result).stdout.splitlines()), 1)

    def test_writes_per_key_limits_the_length_of_logs(self):
        report = self.report("kafka", "kafka", "--rate", 100, "--max-writes-per-key", 2, node=WORKLOADS)
        messages, logs = map(int, re.findall(r"\d+", self.detail(report, "logs")))
        self.assertTrue(messages / 2 <= logs < messages, (messages, logs))

    def test_keys_are_retired_so_that_partitioned_runs_get_a_verdict(self):
        report = self.report("lin-kv", "lin-kv", "--node-count", 5, "--time-limit", 20, "--nemesis", "partition,loss",
                             "--nemesis-interval", 3, node=WORKLOADS)
        self.assertGreater(report["outcome"]["maelstrom"]["info"], 20)
        self.assertRegex(self.detail(report, "linearizable"), r"on [2-9] keys")
        self.assertIn("`timeout`", report["causes"][0])


if __name__ == "__main__":
    unittest.main()
