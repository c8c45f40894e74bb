"""What the tests of the chat-completions gateway share. Every base URL names a simulated agent."""

import json
import os
import textwrap

from python_support import PythonTest

for name in [name for name in os.environ if name.lower().endswith("_proxy")]:  # httpx would send its requests there
    del os.environ[name]

MODEL = {"name": "small", "first_token": "1s", "per_token": "10ms", "prices": {"input": 1, "cached_input": 0.1, "output": 10}}
PRELUDE = """\
import json

from conclave.gateway import ChatGateway, answer_of, base_url
from conclave.models import ModelAgent


def user(content):
    return {"role": "user", "content": content}


QUESTION = {"model": "small", "messages": [user("x" * 4000)]}  # 1,000 tokens
"""


class GatewayTest(PythonTest):
    def client(self, code, methods, gateway=None, protocol="chat_gateway", provider=None, model=None, requests=0, faults=(),
               **more):
        """`methods` are those of the one agent of the group `user`. By default a call takes 2 s, and QUESTION costs 0.002."""
        gateway = {"calls": {"output_tokens": 100}} if gateway is None else gateway
        scenario = {
            "seed": 1, "python": ["mine.py"], "platform": {"star": {"hosts": 3, "latency": "1ms"}}, "stop_at": "1h",
            "agents": [{"group": "provider", "count": 1, "stack": ["model_provider"],
                        "model_provider": {"models": [{**MODEL, **(model or {})}], **(provider or {})}},
                       {"group": "gateway", "count": 1, "stack": [protocol], protocol: gateway},
                       {"group": "user", "count": 1, "stack": ["mine"],
                        **({"workload": {"requests": requests, "every": "1s"}} if requests else {})}],
            "faults": list(faults), "checks": ["model_accounting"], **more}
        agent = '\n\n@conclave.protocol("mine")\nclass Mine(Base, ModelAgent):\n'
        agent += textwrap.indent(textwrap.dedent(methods), "    ")
        self.define(PRELUDE + textwrap.dedent(code) + agent, scenario=json.dumps(scenario))

    def texts(self):
        """Of the calls of note() in the last run."""
        return [line["record"]["text"] for line in self.emitted("noted")]

    def connections(self):
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        return sum(line["event"] == "sent" and line["kind"] == "python_stream_open" for line in lines)
