"""Lines of the summary give the amounts and values that a user needs, and the advised values work."""

import re
import unittest

from support import CHECK_FAILED, OK, CliTest

GROUPS = """\
agents:
  - { group: replica, count: 4, stack: [PROTOCOL] }
  - { group: client, stack: [consensus_client], workload: { WORKLOAD } }
"""


class ComputedValues(CliTest):
    def scenario(self, protocol, more, workload="requests: 3"):
        return self.write("s.yaml", GROUPS.replace("PROTOCOL", protocol).replace("WORKLOAD", workload) + more)

    def test_the_row_of_faults_has_their_amounts(self):
        file = self.scenario("pbft", "faults: [{ link: jitter, mean: 2ms }, { link: slow, by: 5ms, from: 100ms }]")
        summary = self.expect(OK, self.conclave("run", file)).stdout
        self.assertRegex(summary, "faults +jitter, mean 2ms · slow from 100 ms, by 5ms\n")

    def test_too_many_faults_get_the_smallest_group_that_tolerates_them(self):
        for protocol in ("pbft", "raft"):
            with self.subTest(protocol):
                file = self.scenario(protocol, 'faults: [{ behaviour: crash, agents: "replica[0..1]", at: 1ms }]')
                count = int(re.search(r"needs `count: (\d+)`", self.expect(CHECK_FAILED, self.conclave("run", file)).stdout)[1])
                enough, fewer = (self.conclave("run", file, "--set", f"agents.replica.count={n}") for n in (count, count - 1))
                self.assertNotIn("tolerates", self.expect(OK, enough).stdout)
                self.assertIn("tolerates 1", fewer.stdout)

    def test_a_limited_batch_comes_with_the_values_that_reproduce_the_run(self):
        for protocol, latency, handling in ("raft", "20ms", "0s"), ("raft", "5ms", "1ms"), ("pbft", "50ms", "0s"):
            with self.subTest(protocol, latency=latency):
                file = self.scenario(protocol, "faults: [{ link: loss, probability: 2% }]\nnetwork: { transport: tcp }\n"
                                     f"platform: {{ star: {{ latency: {latency} }} }}", "rate: 20/s, duration: 2s, payload: 10kB")
                options = [f"--set=agents.replica.handling={handling}"]
                derived = self.run_json(file, *options)
                note, = (each for each in derived["advisories"] if each["kind"] == "batch_limited_by_fault")

                named = [("batch_bytes", f"{note['values']['value_bytes']}B"), *re.findall(r"`([\w.]+): (\w+)`", note["text"])]
                for key, value in named:
                    options.append(f"--set={key if '.' in key else f'agents.replica.{protocol}.{key}'}={value}")
                stated = self.run_json(file, *options)
                self.assertEqual(derived["fingerprint"], stated["fingerprint"], note["text"])
                self.assertEqual(derived["performance"]["latency_ns"], stated["performance"]["latency_ns"])

    def test_an_overload_has_one_bottleneck(self):
        file = self.scenario("raft", "platform: { star: { bandwidth: 1Mbps } }", "rate: 200/s, duration: 3s, payload: 1kB")
        sizes = ("--set", "agents.replica.count=3", "--set", "agents.client.count=4")
        summary = " ".join(self.conclave("run", file, *sizes).stdout.split())
        self.assertIn("kept growing", summary)
        self.assertEqual(1, summary.count("bottleneck"), summary)


if __name__ == "__main__":
    unittest.main()
