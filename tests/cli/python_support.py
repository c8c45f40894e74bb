"""What the tests of components in Python share."""

import json
import textwrap

from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

TEMPLATES = PROJECT / "docs/templates/python"

HEADER = """\
import asyncio
import typing

import conclave


@conclave.event(name="noted")
class Noted:
    text: str


class Base(conclave.Agent):
    def note(self, *values):
        self.emit(Noted(" ".join(map(str, values))))

"""
SCENARIO = """\
seed: 1
python: [mine.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: peer, count: 3, stack: [mine] }
stop_at: 10s
"""


def in_main(body):
    return "class Mine(Base):\n    async def main(self):\n" + textwrap.indent(textwrap.dedent(body), " " * 8)


class PythonTest(CliTest):
    def define(self, code, more="", scenario=SCENARIO):
        """Writes mine.py, in which the class Mine is the protocol `mine`, and mine.yaml."""
        code = textwrap.dedent(code).replace("class Mine(Base)", '@conclave.protocol("mine")\nclass Mine(Base)')
        self.write("mine.py", HEADER + code)
        self.write("mine.yaml", scenario + textwrap.dedent(more))

    def simulate(self, *arguments, code=OK, **options):
        return self.run_json("mine.yaml", "--out", "run", *arguments, code=code, **options)

    def emitted(self, kind):
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        return [line for line in lines if line["event"] == "emitted" and line["record"]["name"] == kind]

    def notes(self, *arguments, agent=None, **options):
        """Runs the scenario, and returns the texts of the calls of note()."""
        self.simulate(*arguments, **options)
        return [line["record"]["text"] for line in self.emitted("noted") if agent in (None, line["agent"])]

    def failure(self, *arguments, check="no_exceptions"):
        """The detail of a check that must fail."""
        found, = (each for each in self.simulate(*arguments, code=CHECK_FAILED)["checks"] if each["name"] == check)
        self.assertEqual("fail", found["verdict"])
        return found["detail"]

    def rejection(self):
        return self.expect(USAGE, self.conclave("validate", "mine.yaml")).stderr
