"""What the tests of the protocol `python_application` share."""

import collections
import json
import re
import textwrap

from support import OK, CliTest


def group(name, run, options="", count=1):
    given = ", ".join(filter(None, [f"run: {run}", " ".join(options.split())]))
    return f"  - {{ group: {name}, count: {count}, stack: [python_application], python_application: {{ {given} }} }}\n"


class ApplicationTest(CliTest):
    def setUp(self):
        super().setUp()
        self.environment = {}

    def scenario(self, *groups, more="", stop_at="10s"):
        self.write("run.yaml", "seed: 1\nplatform: { star: { hosts: 4 } }\nagents:\n" + "".join(groups)
                   + f"stop_at: {stop_at}\n" + textwrap.dedent(more))

    def application(self, code, run="main.py", options="", count=1, more=""):
        """Writes main.py, and run.yaml with the group `node`."""
        self.write("main.py", textwrap.dedent(code))
        self.scenario(group("node", run, options, count), more=more)

    def output(self, *arguments, file="run.yaml"):
        """The lines of each agent in a run that passes and prints nothing else. `advice` then has its warnings and notes."""
        done = self.expect(OK, self.conclave("run", file, "--json", *(arguments or ["--no-trace"]), environment=self.environment))
        self.advice = {each["kind"]: each["text"] for each in json.loads(done.stdout)["advisories"]}
        lines = collections.defaultdict(list)
        for line in done.stderr.splitlines():
            self.assertRegex(line, r"^\S+ [\d.]+ s \| ", done.stderr)
            agent, text = re.fullmatch(r"(\S+) [\d.]+ s \| (.*)", line).groups()
            lines[agent].append(text)
        return dict(lines)
