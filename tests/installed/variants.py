"""Follows the manual's path to a variant of a shipped protocol, for installed_test.py."""

import csv
import json
import os
import pathlib
import re
import subprocess

GUIDE = (pathlib.Path(__file__).resolve().parents[2] / "docs/cpp.md").read_text().split("## A variant of a shipped protocol")[1]
COMMANDS, SWEEP = re.findall(r"(?s)```(?:sh|yaml)\n(.*?)```", GUIDE)[:2]
# Announcements carry the name of their mechanism, so only a name of the same length gives the same times.
UNCHANGED = {"mint": "consensus/tendermint", "queued": "delivery/ordered/fifo.cpp",
             "second_offer": "auction/mechanisms/second_price.cpp", "dive": "membership", "shove": "gossip/push.cpp"}
LANE = "return label_of(body).conversation;"
ASSERTION = "CONCLAVE_ASSERT(label_of(body).conversation == 0);"
# Without optimisation, and as one unit for each copy, a build takes a fraction of the time.
QUICK_BUILD = """
target_compile_options(study_conclave PRIVATE -O0)
target_precompile_headers(study_conclave PRIVATE <core/catalog.hpp> <fmt/format.h>)
set_target_properties(study_conclave PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP UNITY_BUILD_UNIQUE_ID registered)
file(GLOB names RELATIVE ${PROJECT_SOURCE_DIR}/variants variants/*)
foreach(name ${names})
  file(GLOB_RECURSE files variants/${name}/*.cpp)
  set_source_files_properties(${files} PROPERTIES UNITY_GROUP ${name})
endforeach()
"""

CONSENSUS = """agents:
  - { group: replica, count: 4, stack: [NAME] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 200ms } }
"""
TWO_FACED = CONSENSUS + 'faults: [{ behaviour: two_faced, agents: "replica[1]" }]'
COMPARED = [
    ("swim", "dive_swim", "agents: [{ group: member, count: 8, stack: [NAME], NAME: { probe_interval: 30s } }]\n"
                          'faults: [{ behaviour: crash, agents: "member[2]", at: 5s }]'),
    ("tendermint", "mint", TWO_FACED),
    ("tendermint", "mint", CONSENSUS + 'platform: { star: { latency: 400ms } }\n'
                                       'faults: [{ behaviour: crash, agents: "replica[1]", at: 1s }]'),
    ("fifo", "queued", "agents: [{ group: peer, count: 3, stack: [exactly_once, NAME, traffic], workload: { requests: 20 } }]\n"
                       "faults: [{ link: loss, probability: 20% }]"),
    ("second_price", "second_offer", """agents:
  - { group: buyer, stack: [auctioneer], auctioneer: { mechanism: NAME }, workload: { requests: 5, every: 1s } }
  - { group: bidder, count: 3, stack: [bidder] }"""),
]


def create(program, project):
    """Requires Conclave's sources in `../conclave`. Leaves the build to the caller."""
    commands = [line for line in COMMANDS.splitlines() if not line.startswith(("cmake", "ctest"))]
    commands += [f"conclave new variant {name} --of ../conclave/src/protocols/{path}" for name, path in UNCHANGED.items()]
    subprocess.run(["sh", "-ec", "\n".join(commands)], cwd=project, check=True, stdout=subprocess.DEVNULL,
                   env=os.environ | {"PATH": f"{program.parent}{os.pathsep}{os.environ['PATH']}"})
    fifo = project / "variants/queued/fifo.cpp"
    fifo.write_text('#include "core/assert.hpp"\n' + fifo.read_text().replace(LANE, f"{ASSERTION} {LANE}"))


def compare(test, program, project):
    def output(*arguments, code=0):
        done = subprocess.run([program, *arguments], cwd=project, text=True, capture_output=True)
        test.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def results(scenario, name, code=0):
        (project / "s.yaml").write_text(scenario.replace("NAME", name))
        report = json.loads(output("run", "s.yaml", "--json", "--out=out", "--cause-runs=0", code=code))
        return {"checks": [(check["name"], check["verdict"], check.get("cases")) for check in report["checks"]],
                "advisories": [each["kind"] for each in report["advisories"]],
                "figures": [report["performance"], report["sim_time_s"], report["metrics"]["messages_sent"]],
                "resolved": re.sub(rf"(?<!queue: )\b{name}\b", "NAME", (project / "out/scenario.yaml").read_text())}

    for original, copy, scenario in COMPARED:
        with test.subTest(scenario):
            test.assertEqual(results(scenario, original), results(scenario, copy))
    test.assertIn("derived from the scenario; otherwise 100ms", output("explain", "shove.round"))
    test.assertIn(("agreement", "fail"), [check[:2] for check in results(TWO_FACED, "hasty", code=1)["checks"]])
    test.assertIn("certificates", output("test", "scenarios/hasty/tendermint.yaml", "--jobs=1", code=1))
    (project / "s.yaml").write_text("agents: [{ group: peer, count: 2, stack: [queued, traffic], "
                                    "traffic: { conversations: 2 }, workload: { requests: 2 } }]")
    asserted = subprocess.run([program, "run", "s.yaml"], cwd=project, text=True, capture_output=True).stderr
    test.assertIn("variants/queued/fifo.cpp", asserted)
    test.assertNotIn("bug in Conclave", asserted)
    (project / "sweep.yaml").write_text(SWEEP)
    test.assertIn("certificates", output("sweep", "run", "sweep.yaml", "--jobs=1"))
    rows = csv.DictReader(output("sweep", "export", "sweep.yaml", "--wide").splitlines())
    test.assertEqual({("original", "pass"), ("variant", "fail")}, {(row["design"], row["verdict"]) for row in rows})
