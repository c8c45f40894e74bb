"""The programs in programs/ know nothing of Conclave. They get their base URL from the environment. run.sh runs this file.

Each has solve() and solve_async(): a call of 2 s that asks for a tool, the tool's 3 s, and another call. Its features() returns the
results of other parts of its framework.
"""

import json
import os
import shutil
import subprocess
import sys
import unittest

from gateway_support import GatewayTest
from support import OK, PROJECT

os.environ.update(
    OPENAI_BASE_URL="http://gateway/v1", OPENAI_API_BASE="http://gateway/v1", ANTHROPIC_BASE_URL="http://gateway",
    AZURE_OPENAI_ENDPOINT="http://gateway",
    **dict.fromkeys(("OPENAI_API_KEY", "ANTHROPIC_API_KEY", "AZURE_OPENAI_API_KEY"), "simulated"),
    **dict.fromkeys(("LANGSMITH_TRACING", "LANGSMITH_TRACING_V2", "LANGCHAIN_TRACING_V2"), "false"),
    **dict.fromkeys(("OPENAI_AGENTS_DISABLE_TRACING", "OTEL_SDK_DISABLED", "HF_HUB_OFFLINE", "HF_HUB_DISABLE_TELEMETRY",
                     "LITELLM_LOCAL_MODEL_COST_MAP", "LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS", "LITELLM_LOCAL_BLOG_POSTS"), "true"),
    LITELLM_MODE="PRODUCTION")  # it reads no .env file

BLOCKING = """
    def on_request(self, number, payload_bytes):
        task = self.begin_task(number)
        assert program.solve("Is it warm in Oslo?").isdigit()
        self.complete(task)
    """
ASYNCHRONOUS = BLOCKING.replace("def", "async def").replace("program.solve", "(await program.solve_async").replace('")', '"))')
CALLS = {"calls": {"input_tokens": 1000, "output_tokens": 100}}
TASK_COST = 2 * (1000 * 1 + 100 * 10) / 1e6


class Framework:
    def prepare(self, methods, *arguments, **settings):
        shutil.copy(PROJECT / "tests/cli/frameworks/programs" / self.PROGRAM, self.folder / "program.py")
        self.client("import program", methods, *arguments, **settings)

    def models(self, seconds, *arguments):
        result = self.simulate("--twice", "--strict", "--set", "agents.user.count=10", *arguments)
        tasks = result["outcome"]["models"]["tasks"]
        self.assertEqual((20, TASK_COST, TASK_COST), (tasks["completed"], tasks["cost"]["min"], tasks["cost"]["max"]))
        for extreme in ("min", "max"):
            self.assertAlmostEqual(seconds + 0.02, tasks["latency_ns"][extreme] / 1e9, delta=0.02)  # a few trips of 2 ms
        self.assertFalse({"outside_access", "unknown_host"} & {each["kind"] for each in result["advisories"]})
        return result["outcome"]["models"]

    def check(self, methods):
        self.prepare(methods, CALLS, requests=2)
        self.assertEqual(40, self.models(2 + 3 + 2)["calls"]["sent"])
        # The first calls use up a window. The second ones meet the outage, then the limit, and are admitted after 20 s.
        self.prepare(methods, CALLS, requests=2,
                     provider={"limits": {"requests": 10, "per": "20s", "window": "fixed"}, "retry_after": True},
                     faults=[{"behaviour": "server_errors", "agents": "provider", "from": "4s", "until": "5.2s"}])
        refusals = self.models(20 + 2, "--set", "agents.user.workload.every=40s")["refusals"]
        self.assertEqual((10, 20), (refusals["error"], refusals["requests"]))

    def test_blocking(self):
        self.check(BLOCKING)

    def test_asynchronous(self):
        self.check(ASYNCHRONOUS)

    def test_features(self):
        models = [{"name": "small", "first_token": "1s", "per_token": "10ms", "context_window": 1000},
                  {"name": "large", "first_token": "1s"}, {"name": "broken", "first_token": "1s", "errors": "100%"}]
        self.prepare("def main(self):\n    self.note(json.dumps(program.features()))", provider={"models": models})
        self.assertEqual([self.FEATURES] * 2, list(map(json.loads, self.notes("--twice", "--set", "agents.user.count=2"))))


PLACE = {"city": "text", "degrees": 1}


class OpenAi(Framework, GatewayTest):
    PROGRAM = "with_openai.py"
    FEATURES = {"parsed": PLACE, "streamed": [1, 2, PLACE], "continued": "completed", "dimensions": 1536, "azure": "large"}


class Anthropic(Framework, GatewayTest):
    PROGRAM = "with_anthropic.py"
    FEATURES = {"parsed": PLACE, "streamed": [1, 2, {"city": "text"}, 100], "counted": 2}


class LangGraph(Framework, GatewayTest):
    PROGRAM = "with_langgraph.py"
    FEATURES = {"parsed": PLACE, "batch": 2, "tool_events": 1, "streamed": 7, "responses": 100}


class AgentsSdk(Framework, GatewayTest):
    PROGRAM = "with_agents_sdk.py"
    FEATURES = {"handed_to": "expert", "parsed": PLACE, "streamed": [1, 7]}


class LiteLlm(Framework, GatewayTest):
    PROGRAM = "with_litellm.py"
    FEATURES = {"streamed": [1, 2], "overflow": "large", "cooling": "RouterRateLimitError", "anthropic": 100}


class Example(GatewayTest):
    def test_ten_agents_fit_the_limit(self):
        """An agent needs 2 calls every 20 s, and the limit is 60 per minute."""
        script = shutil.copy(PROJECT / "docs/examples/rate_limit.py", self.folder)
        printed = self.expect(OK, subprocess.run([sys.executable, script], cwd=self.folder, capture_output=True, text=True,
                                                 env=os.environ | {"PYTHONPATH": str(PROJECT / "src/python")})).stdout
        self.assertEqual([True, True, False, False], [" 0 failed" in line for line in printed.splitlines()])
        self.assertTrue(printed in (PROJECT / "docs/recipes.md").read_text(), printed)


if __name__ == "__main__":
    unittest.main()
