"""The JSON Schema accepts what the loader accepts, and still finds mistakes."""

import json
import unittest

import jsonschema
import yaml

from sizes import in_both_sizes, sample
from support import OK, PROJECT, SMALL, USAGE, CliTest


class Loader(yaml.SafeLoader):
    """Editors read YAML 1.2, in which `on`, `off`, `yes` and `no` are texts."""


Loader.yaml_implicit_resolvers = {
    first: [(tag, pattern) for tag, pattern in known if not tag.endswith("bool") or first in "tTfF"]
    for first, known in yaml.SafeLoader.yaml_implicit_resolvers.items()}

PYTHON = """\
import conclave

@conclave.protocol("mine")
class Mine(conclave.Agent):
    def on_start(self):
        pass
"""


class Schema(CliTest):
    def errors(self, text, *option):
        if not hasattr(self, "validator"):
            schema = json.loads(self.expect(OK, self.conclave("schema", *option)).stdout)
            self.validator = jsonschema.Draft7Validator(schema)
        return [f"{list(error.path)}: {error.message[:200]}" for error in self.validator.iter_errors(yaml.load(text, Loader))]

    @in_both_sizes
    def test_accepts_the_shipped_scenarios(self):
        files = [file for file in sorted((PROJECT / "scenarios").rglob("*.yaml")) if "\nscenario:" not in "\n" + file.read_text()]
        self.assertGreater(len(files), 100)
        files = sample(files, 10)
        self.assertEqual({}, {file.name: found for file in files if (found := self.errors(file.read_text()))})

    def test_accepts_the_shipped_sweeps(self):
        files = [file for file in PROJECT.glob("analysis/s*/*.yaml") if ".scenario" not in file.name]
        self.assertTrue(files)
        self.assertEqual({}, {file.name: found for file in files if (found := self.errors(file.read_text(), "--sweep"))})

    def test_agrees_with_the_loader(self):
        self.write("base.yaml")
        self.write("mine.py", PYTHON)
        self.write("ring.csv", "0,1\n1,2\n2,0\n")
        own = SMALL.replace("stop_at", "  - { group: own, count: 1, stack: [mine], mine: {} }\nstop_at")
        valid = ["include: base.yaml\n",
                 "include: base.yaml\nplatform: { star: { latency: 1ms } }\nagents: [{ group: replica, pbft: { batch: 2 } }]\n",
                 own + "python: [mine.py]\n",
                 SMALL.replace("four replicas agree", "2024").replace("500us", "500  us"),
                 SMALL.replace("stack: [pbft]", "stack: [pbft], pbft: null").replace("[agreement,", "[{ agreement: null },"),
                 SMALL.replace("stop_at", "  - { group: p, stack: [flood, gossip_peer], overlay: { file: ring.csv } }\nstop_at")]
        valid += [SMALL.replace(key, "") for key in ("seed: 7\n", "hosts: 5, ", "count: 4, ", "stop_at: 10s\n")]
        invalid = [own, SMALL.replace(", stack: [pbft]", ""), SMALL.replace("[agreement,", "[agrement,"),
                   SMALL.replace("{ progress:", "{ progres:"), SMALL.replace("stack: [pbft]", "stack: [pbft], pbtf: {}"),
                   SMALL + "faults: [{ behaviour: traitor, agents: replica }]\n", SMALL + "faults: [{ link: loss, rate: 1% }]\n",
                   "include: base.yaml\nstop: 1s\n", "include: base.yaml\nagents: [{ group: replica, pbft: { bach: 2 } }]\n"]
        for text in valid + invalid:
            with self.subTest(text):
                self.expect(OK if text in valid else USAGE, self.conclave("validate", self.write("case.yaml", text)))
                self.assertEqual(text in valid, self.errors(text) == [], self.errors(text))


if __name__ == "__main__":
    unittest.main()
