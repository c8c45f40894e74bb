"""Follows what generated runs advise, and requires that it helps. Each run has one known trouble.

If new advice breaks a law here, drop the option's name from it.
"""

import itertools
import json
import re
import unittest

import yaml
from consensus_protocols import PROTOCOLS
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

SYSTEMS = ("auction", "hierarchy", "delivery", *PROTOCOLS)
TIMERS = {"auction": "user.auctioneer.bid_window", "hierarchy": "server.hierarchy_member.timeout",
          "pbft": "server.pbft.view_timeout", "raft": "server.raft.election_timeout"}
SLOW_PLATFORM = "platform.star.bandwidth=2Mbps"
LIMITED_LINKS = "faults=[{link: bandwidth, limit: 2Mbps}]"
BURST = "agents.user.workload={requests: 30, burst: 30}"
OUTAGES = ('faults=[{behaviour: crash, agents: "server[0]", at: 3s}]', "faults=[{link: partition, agents: user, from: 3s}]")
# A timer that is blamed for delays is lowered. Every other option is raised.
FACTORS = {"cause": 4, "costly_timer": 0.25, "reserved_bidders": 4, "retry_storm": 4}


def system(name, large):
    """With `large`, its data fill a slow link."""
    data, load = "3MB" if large else "1kB", {"rate": "2/s", "duration": "8s"}
    if name == "auction":
        server, user = ["bidder"], {"stack": ["auctioneer"], "auctioneer": {"tasks": [{"operations": "1Gf", "input": data}]}}
    elif name == "hierarchy":
        job = {"tasks": 4, "layers": 2, "work": "50Mf", "bytes": data}
        server, user = ["hierarchy_member"], {"stack": ["job_owner"], "job_owner": {"job": job}}
    else:
        load["payload"] = "500kB" if large else "200B"
        server = ["exactly_once", "traffic"] if name == "delivery" else [name]
        user = {"stack": server, "traffic": {"to": "server"}} if name == "delivery" else {"stack": ["consensus_client"]}
    return {"platform": {"star": {"latency": "25ms"}},
            "agents": [{"group": "server", "count": 4, "stack": server}, {"group": "user", "workload": load, **user}]}


def changed(value, factor):
    if isinstance(value, bool):
        return "true"
    number, unit = re.fullmatch(r"([\d.]+)(.*)", str(value)).groups()
    return f"{float(number) * factor:g}{unit}" if float(number) else "1min"


class FollowedAdvice(CliTest):
    def simulate(self, name, *edits, large=False):
        self.write("s.yaml", json.dumps(system(name, large)))
        result = self.conclave("run", "s.yaml", "--json", "--no-trace", "--cause-runs=0", "--out=out",
                               *(f"--set={edit}" for edit in edits))
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        return json.loads(result.stdout)

    def advised_edits(self, report):
        """Changes the first option of a component that each line of the last run names."""
        groups = yaml.safe_load((self.folder / "out/scenario.yaml").read_text())["agents"]
        options = {f"agents.{group['group']}.{component}.{key}": value
                   for group in groups for component in group["stack"] for key, value in group.get(component, {}).items()}
        lines = [("cause", "".join(re.findall(r"\(`.*\)$", cause))) for cause in report["causes"][:3]]
        lines += [(each["kind"], each["text"]) for each in report["advisories"] if each["kind"] in FACTORS]

        for kind, text in lines:
            paths = [path for name in re.findall(r"`([\w.]+)`", text) for path in options if f".{path}".endswith(f".{name}")]
            if paths:
                yield f"{paths[0]}={changed(options[paths[0]], FACTORS[kind])}"

    def test_a_link_is_as_busy_under_a_limit_as_on_a_slow_platform(self):
        for name in SYSTEMS[:3]:
            with self.subTest(name):
                for trouble in SLOW_PLATFORM, LIMITED_LINKS:
                    hosts = self.simulate(name, trouble, "stop_at=10s", large=True)["metrics"]["hosts"]
                    self.assertGreater(max(max(host["sending"], host["receiving"]) for host in hosts), 0.85)

    @in_both_sizes
    def test_a_slow_link_is_the_first_cause(self):
        for name, trouble in sample(itertools.product(SYSTEMS, (SLOW_PLATFORM, LIMITED_LINKS)), 3):
            with self.subTest(name, trouble=trouble):
                option = "`platform.star.bandwidth`" if trouble == SLOW_PLATFORM else "`limit` of the `bandwidth` fault"
                self.assertRegex(self.simulate(name, trouble, "stop_at=20s", large=True)["causes"][0], f"link.*{option}")

    def test_a_printed_value_is_enough(self):
        def needs(name, path, value):
            return [each["values"]["needed_ns"] for each in self.simulate(name, f"agents.{path}={value}")["advisories"]
                    if each["kind"] == "timer_too_short" and each["values"]["option"].endswith(path)]

        for name, path in *TIMERS.items(), ("hierarchy", "server.hierarchy_member.lease"):
            with self.subTest(path):
                needed_ns, = needs(name, path, "20ms")
                self.assertEqual([], needs(name, path, f"{needed_ns}ns"))

    def test_a_printed_end_decides_the_check(self):
        def ends(stop_at):
            report = self.simulate("hierarchy", LIMITED_LINKS, f"stop_at={stop_at}", "agents.server.count=5",
                                   "agents.user.job_owner.job.tasks=8", "agents.user.workload.rate=1/s", large=True)
            return re.findall(r"`stop_at: (\w+)`", " ".join(check["detail"] for check in report["checks"]))

        end, = ends("30s")
        self.assertEqual([], ends(end))

    def test_a_named_option_has_an_effect_and_does_no_harm(self):
        followed = 0
        for name, trouble in itertools.product(SYSTEMS, (BURST, *OUTAGES, SLOW_PLATFORM, LIMITED_LINKS)):
            large = trouble in (SLOW_PLATFORM, LIMITED_LINKS)
            before = self.simulate(name, trouble, large=large)
            for edit in sorted(set(self.advised_edits(before))):
                with self.subTest(name, trouble=trouble, edit=edit):
                    after = self.simulate(name, trouble, edit, large=large)
                    followed += 1
                    self.assertNotEqual(before["fingerprint"], after["fingerprint"])
                    self.assertNotEqual(("pass", "fail"), (before["verdict"], after["verdict"]))
                    self.assertGreater(after["performance"]["completed_share"], before["performance"]["completed_share"] - 0.03)
        self.assertGreater(followed, 1)


if __name__ == "__main__":
    unittest.main()
