"""Ordinary mistakes in scenarios get their remedy, and refusals name their cause."""

import resource
import unittest

from support import OK, USAGE, CliTest

GOOD = """seed: 1
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: replica
    count: 4
    stack: [pbft]
  - group: client
    count: 1
    stack: [consensus_client]
    workload: { requests: 5, every: 100ms }
stop_at: 10s
checks: [agreement]
"""
MISTAKES = [
    ("latency: ", "latency:", "write `latency: 500us`"),
    ("count: 4", "count:4", "write a space after `count:`"),
    ("100ms", "0,1s", "write `0.1s`"),
    ("requests: 5", "requests: 1,000", "write `1000`"),
    ("100ms", "1,500s", "write `1500s` if it separates thousands, or `1.5s` if it is a decimal mark"),
    ("agreement", "safety", "the safety checkers for these protocols are: accountability, agreement"),
    ("- group: client", "  group: client", "begin each entry of a list with `- `"),
    ("[agreement]", "agreement", "between `[` and `]`"),
    ("stop_at", "faults: [{ behaviour: crash, agents: “replica[0]” }]\nstop_at", "typographic quotes"),
    ("count: 4", "count:\u00a04", "no-break space"),
    ("\n", "\r", "the lines end with CR"),
]


def limit_memory():
    resource.setrlimit(resource.RLIMIT_DATA, (100 << 20, 100 << 20))


class Remedies(CliTest):
    def said(self, text, code=USAGE, command="validate", **options):
        return self.expect(code, self.conclave(command, self.write("s.yaml", text.encode()), **options)).stderr

    def test_each_mistake_gets_its_remedy(self):
        for right, wrong, remedy in MISTAKES:
            with self.subTest(wrong):
                self.assertIn(remedy, self.said(GOOD.replace(right, wrong)))

    def test_a_client_without_a_workload(self):
        self.assertIn("`client` issues no requests", self.said(GOOD.replace("workload", "# workload")))
        self.assertEqual("", self.said(GOOD, OK))

    def test_validate_rejects_what_only_the_platform_shows(self):
        self.write("broken.xml", "<platform>")
        for text in (GOOD.replace("count: 4", "count: 4\n    hosts: [nowhere]"), GOOD + "outages: [{ link: none, at: 1s }]\n",
                     GOOD.replace("star: { hosts: 5, latency: 500us }", "file: broken.xml")):
            with self.subTest(text):
                self.assertEqual(self.said(text, command="run"), self.said(text))

    def test_refusals_with_little_memory(self):
        if self.conclave("--version", preexec_fn=limit_memory).returncode != OK:
            self.skipTest("a sanitizer needs more memory")
        self.assertIn("nested more than 32 deep", self.said("[" * 4_000_000, preexec_fn=limit_memory))
        self.assertIn("more than 500000 values", self.said("[" + "a," * 2_000_000, preexec_fn=limit_memory))
        self.write("big.csv", "time (s)" + ("\n1" + "," * 1000) * 4000)
        self.assertIn("big.csv: there is not enough memory",
                      self.said(GOOD.replace("every: 100ms", "replay: big.csv"), preexec_fn=limit_memory))


if __name__ == "__main__":
    unittest.main()
