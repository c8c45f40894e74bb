"""The sentences of a page agree with the trace and the results, and its controls do what they suggest."""

import collections
import json
import re
import shutil
import unittest

from page_copies import CONSENSUS, CRASHES, LATENCY, STALL, WAITS, Copies
from support import CHECK_FAILED, OK, PROJECT
from sweep_support import RARE_SWEEP, RARE_VALUES

GALLERY = PROJECT / "scenarios/gallery"
CRASH = CONSENSUS + 'faults: [{ behaviour: crash, agents: "replica[0]", at: 3s }]\n'
CANVAS = "document.querySelector('[aria-labelledby=space-time-diagram] canvas')"
FRAMES = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"


class Traced(Copies):
    def open_run(self, scenario):
        """Returns the events of the run."""
        source = self.write("a.yaml", scenario) if isinstance(scenario, str) else scenario
        self.assertIn(self.conclave("run", source, "--out", "out", "--trace").returncode, (OK, CHECK_FAILED))
        self.open(self.report("out"))
        return [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]

    def timeline(self):
        return self.text("[aria-label='fault timeline']").split("\n")

    def select(self, event):
        """Returns the fields of the event's panel."""
        self.browser.run(f"location.hash = '#event={event['agent']}.{event['n']}'; {FRAMES}")
        return dict(self.browser.run(
            "[...document.querySelectorAll('.details dt')].map((name) => [name.innerText, name.nextSibling.innerText])"))

    def status(self):
        self.browser.run(FRAMES)
        return self.text("[aria-labelledby=space-time-diagram] [role=status]")


class Timeline(Traced):
    def lost_by_fault(self):
        return [int(re.search(r"1 agent stopped, (\d+) messages lost ·", line)[1]) for line in self.timeline()]

    def test_each_outage_counts_its_own_messages(self):
        for times in (("at: 0s", "at: 0s"), ("at: 1s, until: 2s", "at: 1s, until: 2s"), ("at: 1s, until: 2s", "at: 1500ms")):
            events = self.open_run(CONSENSUS + "outages: [{ host: host-2, %s }, { host: host-3, %s }]\nstop_at: 6s" % times)
            dropped = collections.Counter(event["agent"] for event in events if event["event"] == "dropped")
            self.assertEqual([dropped[2], dropped[3]], self.lost_by_fault())
            self.assertEqual(["replica[2]", "replica[3]"], [line.split(" · at ")[1] for line in self.timeline()])

        # The trace of an earlier release does not list the agents of its outages.
        trace = self.folder / "out/trace.jsonl"
        trace.write_text(trace.read_text().replace('"outage_agents":[[2],[3]],', "", 1))
        self.assertNotIn("outage_agents", trace.read_text())
        self.open(self.report("out"))
        self.assertEqual([dropped[2], dropped[3]], self.lost_by_fault())

    def test_each_outage_of_an_access_link_counts_its_own_messages(self):
        events = self.open_run(CONSENSUS.replace("count: 4", "count: 7") + """outages:
          - { link: host-2.link, at: 1s, until: 2s }
          - { link: host-3.link, at: 1s, until: 2s }""")
        dropped = collections.Counter(event["agent"] if event["agent"] in (2, 3) else event["from"]
                                      for event in events if event["event"] == "dropped")
        self.assertEqual([f"{dropped[2]} messages lost", f"{dropped[3]} messages lost"],
                         [line.split(" · ")[1] for line in self.timeline()])

    def test_outages_that_cannot_be_told_apart_say_so(self):
        events = self.open_run(CONSENSUS + "outages: [{ host: host-3, at: 1s, until: 2s }, { host: host-3, at: 1s, until: 2s }]")
        lost = sum(event["event"] == "dropped" for event in events)
        for line in self.timeline():
            self.assertIn(f"stopped, {lost} messages lost to this or a simultaneous outage", line)

    def test_a_host_that_is_off_from_the_start_is_down(self):
        self.open_run(CONSENSUS + "outages: [{ host: host-3, at: 0s, until: 3s }]")
        self.assertIn("from the start until 3 s · 1 agent stopped", self.timeline()[0])
        self.save_all()
        self.assertIn("○ replica[3]", self.words_in("Space-time diagram"))
        self.assertEqual(1, len(self.drawing("Space-time diagram").findall(".//*[@class='down']")))

    def test_a_limited_link_is_not_denied_its_effect(self):
        events = self.open_run(GALLERY / "slow_worker.yaml")
        took = [event["latency_ns"] for event in events
                if event["event"] == "delivered" and (event["agent"] == 3) != (event["from"] == 3)]
        self.assertIn(f"{len(took)} messages delivered from or to its agents, the slowest in {max(took) / 1e9:.2f} s",
                      self.timeline()[0])

    def test_a_limit_claims_only_the_messages_of_its_agents_and_its_period(self):
        events = self.open_run(CONSENSUS + """faults:
          - { link: bandwidth, agents: "replica[1]", limit: 100kbps }
          - { link: bandwidth, agents: client, limit: 100Mbps, from: 1s, until: 2s }
          - { link: bandwidth, agents: "replica[leader]", limit: 100Mbps, from: 3s }
          - { link: bandwidth, agents: "host:host-2", limit: 100Mbps, from: 3s }""")
        own = [event for event in events if event["event"] == "delivered" and 4 in (event["agent"], event["from"])
               and event["t"] > 1e9 and event["t"] - event["latency_ns"] < 2e9]
        _, client, *chosen = self.timeline()
        self.assertIn(f" · {len(own)} messages delivered", client)
        for line, agent in zip(chosen, (0, 2)):
            met = sum(event["event"] == "delivered" and (event["agent"] == agent) != (event["from"] == agent)
                      and event["t"] > 3e9 for event in events)
            self.assertRegex(line, rf" · {met} messages delivered .* · at replica\[{agent}\]$")

    def test_a_behaviour_says_what_it_did_and_where(self):
        self.open_run(CONSENSUS.replace("count: 4", "count: 7") + """faults:
          - { behaviour: twins, agents: "replica[1]" }
          - { behaviour: clock_drift, agents: "replica[2]", rate: 0.5 }
          - { behaviour: crash, agents: "replica[leader]", at: 4s }""")
        twins, drift, crash = self.timeline()
        self.assertTrue(twins.endswith(" · runs as two instances"), twins)
        self.assertTrue(drift.endswith(" · clock runs at 0.5 times its rate"), drift)
        self.assertTrue(crash.endswith(" · at replica[0]"), crash)


class Panel(Traced):
    def test_a_field_of_64_bits_is_exact(self):
        events = self.open_run(GALLERY / "exactly_once.yaml")
        sent = next(event for event in events if re.search(r'"content": \d{18}', json.dumps(event.get("body"))))
        self.assertIn(re.search(r'"content": (\d+)', json.dumps(sent))[1], " ".join(self.select(sent).values()))

    def test_agents_money_and_enumerations_are_in_words(self):
        events = self.open_run("""
            agents:
              - { group: buyer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 200Mf }] }, workload: { requests: 1 } }
              - { group: contractor, count: 3, stack: [bidder] }
            faults: [{ behaviour: crash, agents: "contractor[2]", at: 0s }]""")
        first = {event["record"]["name"]: event for event in reversed(events) if "record" in event}
        award = first["task_awarded"]["record"]
        fields = self.select(first["task_awarded"])
        self.assertEqual(f"contractor[{award['bidder'] - 1}]", fields["bidder"])
        self.assertEqual(f"{award['payment'] / 1e6:.2f}", fields["payment"])
        self.assertEqual("fulfilled", self.select(first["contract_ended"])["end"])
        self.assertEqual(["behaviour", "what", "message", "count"], list(self.select(first["fault_injected"])))

    def test_a_large_run_says_how_many_effects_it_lacks(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS.replace("count: 4", "count: 80"))))
        self.assertIn("messages of the sample", self.status())

        # A replica answers each proposal with a prepare.
        self.browser.run("""const kind = document.querySelector("[aria-labelledby=space-time-diagram] form select");
            kind.value = "pre_prepare"; kind.dispatchEvent(new Event("change"));""" + CANVAS + ".focus()")
        effects = []
        for _ in range(20):
            self.browser.press("n")
            effects.append(self.text(".details [aria-label=effects]"))
        self.assertNotIn("none", effects)
        self.assertRegex("\n".join(effects), r"\d effects?, of which this page has \d")
        self.save_all()
        self.assertIn("The diagram has 1 in 2 messages", self.words_in("Space-time diagram"))
        self.assert_printed("The diagram has 1 in 2 messages")

    def test_the_controls_of_the_diagram(self):
        events = self.open_run(CONSENSUS)
        self.browser.run(f"{CANVAS}.scrollIntoView(); {CANVAS}.focus()")
        self.browser.press("n")
        self.browser.run("const cause = document.querySelector('.details li button'); cause.focus(); cause.click()")
        self.assertIn("sends", self.text(".details h3"))
        self.browser.press("n")
        self.assertIn("receives", self.text(".details h3"))

        def period():
            return [float(number) * {"ms": 1, "s": 1000}[unit] for number, unit in re.findall(r"([\d.]+) (m?s)\b", self.status())]

        before = period()
        self.browser.run(f"{CANVAS}.blur(); {CANVAS}.dispatchEvent(new WheelEvent('wheel', {{ deltaX: 5000 }}))")
        after = period()
        self.assertGreater(after[0], before[0])
        self.assertAlmostEqual(before[1] - before[0], after[1] - after[0], delta=0.01)
        self.browser.run(f"{CANVAS}.focus()")
        self.browser.press("n")
        self.assertEqual(after, period())

        self.assertIn("nope", self.browser.run("""{
            const agents = document.querySelector("[aria-labelledby=space-time-diagram] input");
            agents.value = "replica[1], nope"; agents.dispatchEvent(new Event("change")); agents.validationMessage }"""))
        self.browser.run("""const agents = document.querySelector("[aria-labelledby=space-time-diagram] input");
            agents.value = "replica[0]"; agents.dispatchEvent(new Event("change"));
            document.querySelector('[title="Show the whole run"]').click()""")
        own = sum(event["event"] == "delivered" and 0 in (event["agent"], event["from"]) for event in events)
        self.assertRegex(self.status(), f"^{own} messages")

    def test_a_table_is_filtered_by_the_text_that_it_shows(self):
        self.open_run(CONSENSUS)
        latencies = [row["latency"] for row in self.rows("rounds")]
        self.browser.run(f"""const filter = document.querySelector("[aria-label=rounds]").parentElement.querySelector("input");
            filter.value = "{latencies[0]}"; filter.dispatchEvent(new Event("input"))""")
        self.assertEqual(latencies.count(latencies[0]), len(self.rows("rounds")))

    def test_the_bars_name_their_period_and_their_units(self):
        self.open_run(CRASH + "over_time: { every: 500ms, after: 200ms }")
        self.assertIn("The bars leave out the warm-up.", self.text("figure:has(.parts)"))
        self.assertRegex(self.text("figure:has(.parts)"), r"middle 10%\n50.01 ms\nmean\n(?s:.*)latency \[s\]")


class TwoRuns(Copies):
    def test_a_divergence_by_a_crash_names_the_crash(self):
        runs = (self.write("a.yaml", CRASH), "a.yaml", "--set-b", "faults[0].at=2.55s")
        self.open(self.report(*runs))
        self.assertIn("faults[0].at is 3s in A and 2550ms in B", self.text(".result"))
        self.assertIn("In B, replica[0] crashes at 2.55 s.", self.text("[aria-labelledby=first-divergence-and-its-causes]"))
        self.assertEqual("2.55 s\nreplica[0] crashes", self.text("[aria-labelledby=first-divergence-and-its-causes] div + div ol"))

        console = self.expect(CHECK_FAILED, self.conclave("diff", *runs)).stdout
        self.assertRegex(console, r'\nB  .*\n  > +2.55 s +replica\[0\] +timer.*\n  \+ +2.55 s +replica\[0\] .*"what":"crashed"')
        side = json.loads(self.conclave("diff", *runs, "--json").stdout)["b"]
        self.assertEqual(([], "crash"), (side["causes"], side["effects"][0]["record"]["behaviour"]))

    def test_the_headline_has_the_failures_the_work_and_the_latency(self):
        self.open(self.report(self.write("a.yaml", STALL), "a.yaml", "--set-b", "seed=8"))
        self.assertRegex(self.text("h1"), "^Both runs fail progress. A completes 20 of 50 requests, and B 20 of 50.")
        self.open(self.report(self.write("a.yaml", CONSENSUS), self.write("b.yaml", CRASH.replace("5s }", "6s }"))))
        self.assertRegex(self.text("h1"), r"and B 60 of 60. The mean latency .* 50.01 ms in A and .* in B \(\d+ times higher\)")
        self.assertEqual(["agents.client.workload.duration", "faults[0]"], [row["option"] for row in self.rows("options")])

    def test_a_difference_has_the_unit_of_its_values(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS), "a.yaml", "--set-b", "platform.star.latency=10ms"))
        self.assertRegex(next(row["B − A"] for row in self.rows("comparison") if row["figure"] == "throughput"), "/s$")


class Sweeps(Copies):
    def test_the_total_of_the_parts_is_compared(self):
        self.open_sweep(CRASHES + WAITS)
        self.assertRegex(self.text(".result"), r"is \d+% (to \d+% )?lower at .*\d. The part that differs most is travel.")
        self.assertIn("Some points are marked F (failed)", self.text(".result"))
        self.save_all()
        first = self.values("differences")[0]
        total, *parts = (float(value) / (1000 if "µs" in title else 1) for title, value in first.items() if title.endswith("s]"))
        self.assertAlmostEqual(total, sum(parts))

    def test_points_without_a_pair_stay(self):
        self.open_sweep(CRASHES + LATENCY)
        self.assertIn("latency was not compared at crashed replicas 3: runs failed, and none has a value (PBFT). "
                      "latency was not compared at crashed replicas 4: runs failed, and none has a value.",
                      self.text(".result"))
        self.assertEqual([False, False, True, True],
                         [row["latency [ms]"].startswith("not compared F") for row in self.rows("differences")])

    def test_passing_runs_without_a_value_are_listed(self):
        self.write("a.yaml", RARE_VALUES)
        self.open_sweep(RARE_SWEEP)
        gaps = [text.split(" of ") for row in self.rows("points") for title, text in row.items() if title.startswith("runs with")]
        lacking = sum(int(runs) - int(having) for having, runs in gaps)
        self.assertGreater(lacking, 0)
        self.assertEqual(lacking, sum(bool(row["no value for"]) for row in self.rows("runs")))

    def test_a_command_for_a_run_of_another_release_names_that(self):
        def command():
            self.browser.run("document.querySelector('[aria-label=points] td button').click()")
            return self.text("[aria-labelledby=points] .command")

        self.write("a.yaml", RARE_VALUES)
        self.open_sweep(RARE_SWEEP)
        self.assertRegex(command(), "^conclave run")
        shutil.copy(PROJECT / "tests/cli/sweeps/released_sweeps/results/loss.sqlite", self.folder / "old.sqlite")
        self.open(self.report("old.sqlite"))
        self.assertRegex(command(), r"^with Conclave 0.1.0:\sconclave run")
        self.save_all()
        self.assertEqual({"0.1.0"}, {row["reproduce with Conclave"] for row in self.values("points")})


if __name__ == "__main__":
    unittest.main()
