"""A run says that it needs much memory: by an estimate before it starts, and once when it has passed 1 GB."""

import os
import resource
import unittest

from support import OK, USAGE, CliTest

HOARD = '''\
import conclave


@conclave.message
class Hello:
    pass


@conclave.message
class Reply:
    pass


@conclave.protocol("hoard")
class Hoard(conclave.Agent):
    """keeps a large buffer after its greetings"""
    megabytes: int = conclave.option(1, "the size of the buffer")

    def on_start(self):
        self.broadcast(Hello())
        self.broadcast(Hello())
        if self.id == 0:
            self.broadcast(Reply())
            self.set_timer(0, 1)

    def on_timer(self, key):
        self.buffer = b"x" * (self.megabytes * 1_000_000)

    def on_message(self, sender, message):
        pass
'''
HOARDERS = "python: [hoard.py]\nagents: [{ group: node, count: 70, stack: [hoard] }]\nstop_at: 2s\n"
JITTER = """\
network: { transport: tcp }
agents:
  - { group: replica, count: 5000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 1 } }
faults: [{ link: jitter, mean: 5ms }]
"""

if "CONCLAVE_SANITIZED" not in os.environ:  # a sanitizer has memory of its own

    class Measured(CliTest):
        def notices(self, megabytes):
            self.write("hoard.py", HOARD)
            arguments = ("run", self.write("s.yaml", HOARDERS), "--set", f"agents.node.hoard.megabytes={megabytes}")
            return self.expect(OK, self.conclave(*arguments)).stderr

        def test_a_run_beyond_1_gb_names_its_commonest_message_once(self):
            self.assertRegex(self.notices(1000), r"\Aconclave: note: this run uses 1\.\d+ GB of memory after .*\n"
                                                 r" += it has sent 9729 messages, and the commonest kind is "
                                                 r"`hoard_hello` with 9660\n\Z")

        def test_a_small_run_says_nothing(self):
            self.assertEqual("", self.notices(1))

    class Estimated(CliTest):
        def test_connections_count_if_a_fault_selects_all_votes(self):
            for selection in ([], ["--set", "faults[0].agents=replica"]):
                result = self.conclave("run", self.write("s.yaml", JITTER), *selection,
                                       preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30)))
                self.assertRegex(self.expect(USAGE, result).stderr, r"needs about 8\.\d+ GB .* votes and their TCP connections")


if __name__ == "__main__":
    unittest.main()
