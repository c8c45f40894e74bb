"""The final reads of sets and counters visit every node, however few clients there are."""

import json
import unittest

from support import CHECK_FAILED, OK, PROJECT, CliTest

CUT = {"link": "partition", "agents": "n[4]", "from": "500ms", "until": "2500ms"}


class FinalReads(CliTest):
    def simulate(self, workload, clients, *faults, code=OK):
        agents = [{"group": "n", "count": 5, "program": [str(PROJECT / "tests/programs/node.py"), workload], "speaks": "maelstrom"},
                  {"group": "c", "count": clients, "stack": ["maelstrom_client"],
                   "maelstrom_client": {"workload": workload, "rate": 20, "time_limit": "2s", "calm": "1s"}}]
        file = self.write("s.yaml", json.dumps({"edition": 4, "agents": agents, "faults": faults}))
        return self.run_json(file, "--strict", "--no-trace", "--cause-runs=0", code=code)

    def test_each_node_is_read_without_a_warning(self):
        for clients, reads in (1, 5), (2, 5), (7, 7):
            with self.subTest(clients=clients):
                outcome = self.simulate("broadcast", clients)["outcome"]["maelstrom"]
                self.assertEqual({"started": reads, "ok": reads}, outcome["final_reads"])

    def test_a_node_without_a_client_must_have_every_update(self):
        for workload, name in ("broadcast", "set_full"), ("g-counter", "counter"):
            with self.subTest(workload):
                checks = self.simulate(workload, 1, CUT, code=CHECK_FAILED)["checks"]
                self.assertEqual("violated", next(check["state"] for check in checks if check["name"] == name))


if __name__ == "__main__":
    unittest.main()
