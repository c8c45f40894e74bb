"""Tracks and the radio range, against known answers and against a recount from movement.json and the trace."""

import itertools
import json
import math
import statistics
import unittest

from sizes import in_both_sizes, sample
from support import PROJECT, CliTest

PROTOCOLS = """
import asyncio, conclave
@conclave.message
class Beacon:
    pass
@conclave.event
class Reached:
    after: float
@conclave.protocol("beacon", uses_host=True)
class Beaconing(conclave.Agent):
    "Sends periodically."
    every: float = conclave.option(1.0, "seconds")
    how: str = conclave.option("broadcast", "or multicast, transfer, wander, never")
    def on_start(self):
        if self.how != "never":
            self.set_timer(0, self.every / 2)
    on_restart = on_start
    def on_timer(self, key):
        if self.how == "wander" and self.random.random() < 0.3:
            self.move_to((self.random.uniform(-200, 400), self.random.uniform(-200, 400)))
        if self.how == "transfer":
            self.transfer(0, 1 - self.id, 100, Beacon())
        elif self.how == "multicast":
            self.multicast([1, 2], Beacon())
        else:
            self.broadcast(Beacon())
        self.set_timer(0, self.every)
    def on_message(self, sender, message):
        pass
@conclave.protocol("courier")
class Courier(conclave.Agent):
    "Serves Poisson tasks in order, from the centre."
    async def main(self):
        offered = 0
        while True:
            offered += self.random.expovariate(1)
            await asyncio.sleep(max(0, offered - self.now))
            place = self.random.random(), self.random.random()
            await asyncio.sleep(self.move_to(place))
            assert self.position == place
            self.emit(Reached(self.now - offered))
            await asyncio.sleep(self.move_to((0.5, 0.5)))
@conclave.protocol("runner")
class Runner(conclave.Agent):
    "Moves once, and has its own attribute `position`."
    speed: float = conclave.option(1.0, "of the leg")
    def on_start(self):
        self.position = 100, 0
        self.move_to(self.position, self.speed)
"""
FAST_CLOCK = {"behaviour": "clock_drift", "agents": "a", "rate": 2}
WAYPOINTS = {"area": [400, 400], "speed": 20, "random_waypoints": True}


def group(protocol, count, places, name="a", layers=(), keys=None, **options):
    return {"group": name, "count": count, "stack": [*layers, protocol], protocol: options, **(keys or {}),
            **({"places": places} if places else {})}


def place_at(track, time):
    for (begin, *start), (end, *goal) in itertools.pairwise(track):
        if begin <= time < end:
            return [a + (b - a) * (time - begin) / (end - begin) for a, b in zip(start, goal)]
    return track[-1][1:]


class MovementTest(CliTest):
    def scenario(self, *groups, radio=None, **sections):
        if groups[0]["stack"][-1] in ("beacon", "courier", "runner"):
            sections["python"] = [str(self.write("protocols.py", PROTOCOLS))]
        if radio:
            sections["network"] = {**sections.get("network", {}), "range": radio}
        return self.write("s.yaml", json.dumps({
            "seed": 1, "platform": {"star": {"hosts": sum(each["count"] for each in groups)}},
            "agents": groups, "stop_at": "100s", **sections}))

    def simulate(self, *groups, code=0, traced=False, **sections):
        return self.run_json(self.scenario(*groups, **sections), "--out", "out", *["--trace"] * traced, code=code)

    def movement(self):
        return json.loads((self.folder / "out/movement.json").read_text())

    def tracks(self):
        return [agent["track"] for agent in self.movement()["agents"]]

    def events(self, kind):
        with open(self.folder / "out/trace.jsonl") as lines:
            return [json.loads(line) for line in lines if f'"{kind}"' in line and '"t":' in line]

    def check_speed_and_tasks(self, speed, tasks):
        tracks = self.tracks()
        for track in tracks:
            for (begin, *start), (end, *goal) in itertools.pairwise(track):
                self.assertLessEqual(math.dist(start, goal), speed * (end - begin) / 1e9 + 1e-9)
        self.assertEqual(tasks, len(self.movement()["tasks"]))
        for task in self.movement()["tasks"]:
            self.assertLess(min(math.dist(place_at(track, task["done_ns"]), (task["x"], task["y"])) for track in tracks), 1e-4)

    def test_mean_degree_in_the_unit_square(self):
        degrees = []
        for seed in range(12):
            peers = group("gossip_peer", 100, {"area": [1, 1]}, layers=["flood"], keys={"overlay": {"within": 0.2}})
            outcome = self.simulate(peers, radio={"within": 0.2}, seed=seed, promised_checks=False)["outcome"]
            degrees.append(outcome["movement"]["degree"])
            self.assertEqual(degrees[-1], outcome["overlay"]["a"]["degree"]["mean"])
        self.assertAlmostEqual(10.41, statistics.mean(degrees), delta=0.55)  # 3 standard errors

    def test_two_passing_agents_have_contact_for_40_seconds(self):
        self.write("t.csv", "Node;Time (ms);x (m);y (m)\n1;100000;-100;60\n0;0;-100;0\n0;100000;100,0;0\n1;0;100;60\n")
        for how, network in (("broadcast", {}), ("broadcast", {"model": "flow"}), ("transfer", {})):
            result = self.simulate(group("beacon", 2, {"file": "t.csv"}, how=how), radio={"within": 100},
                                   network=network, heal_at="1s")
            self.assertEqual(2 * 40, result["metrics"]["messages_delivered"])
            outcome = result["outcome"]["movement"]
            self.assertEqual([200, 80, 120, 0.4],
                             [outcome[key] for key in ("transmissions", "copies", "out_of_range", "connected_pairs")])
            self.assertEqual([200, 200], [agent["distance"] for agent in outcome["agents"]])
        (self.folder / "t.csv").unlink()
        self.assertEqual(result["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_fading(self):
        for distance, expected in ((50, 0.8825), (100, 0.3679), (130, 0.1111)):
            result = self.simulate(group("beacon", 2, {"at": [[0, 0], [distance, 0]]}, every=0.02),
                                   radio={"within": 100, "fading": 3})
            self.assertAlmostEqual(expected, result["metrics"]["messages_delivered"] / 10000, delta=0.015)

    def test_signal_speed_a_groups_range_and_an_agent_without_a_position(self):
        for own, delays in (({}, {2: 0}), ({"range": 3000}, {1: 2, 2: 0})):
            result = self.simulate(group("beacon", 1, {"at": [[0, 0]], **own}, how="multicast", every=150),
                                   group("beacon", 1, {"at": [[3000, 0]]}, "b", how="never"),
                                   group("beacon", 1, None, "c", how="never"),
                                   radio={"within": 100, "signal_speed": 1500})
            self.assertEqual(delays, {event["agent"]: round(event["latency_ns"] / 1e9, 2) for event in self.events("delivered")})
            self.assertEqual(2 - len(delays), result["metrics"]["messages_dropped_by_reason"].get("range", 0))

    def test_exactly_the_agents_in_range_hear_a_broadcast(self):
        for places, how in (({**WAYPOINTS, "pause": "2s"}, "broadcast"), ({"area": [400, 400], "speed": 20}, "wander")):
            result = self.simulate(group("beacon", 60, places, how=how, every=0.25), radio={"within": 60}, stop_at="15s",
                                   traced=True)
            tracks, expected = self.tracks(), set()
            for beat in range(60):
                now = [place_at(track, (beat + 0.5) * 25e7) for track in tracks]
                expected |= {(beat, a, b) for a, b in itertools.permutations(range(60), 2) if math.dist(now[a], now[b]) <= 60}
            self.assertEqual(expected, {(event["t"] // 25e7, event["from"], event["agent"]) for event in self.events("delivered")})
            self.assertEqual(len(expected), result["metrics"]["messages_sent"])
            self.check_speed_and_tasks(20, 0)

    def test_an_infinite_range_changes_no_fingerprint(self):
        def fingerprint(places, radio):
            loss = {"link": "loss", "probability": "10%"}
            return self.simulate(group("beacon", 5, places), radio=radio, faults=[loss])["fingerprint"]
        self.assertEqual(fingerprint(None, None), fingerprint(WAYPOINTS, {"within": 1e9}))
        self.assertNotEqual(fingerprint(None, None), fingerprint(WAYPOINTS, {"within": 100}))

    def test_downtime_ends_a_leg_and_delays_a_recorded_track(self):
        self.write("t.csv", "time_s,x,y\n0,0,0\n100,100,0\n")
        period = {"at": "10s", "until": "40s"}
        for fault in ({"faults": [{"behaviour": "crash_recover", "agents": "a", "state": "kept", **period}]},
                      {"outages": [{"host": "*", **period}]}):
            self.simulate(group("runner", 1, {"at": [[0, 0]], "speed": 2}), **fault)
            self.assertEqual([100], [event["record"]["x"] for event in self.events("agent_moved")])
            self.assertEqual([10, 0], self.tracks()[0][-1][1:])
            self.simulate(group("beacon", 1, {"file": "t.csv"}), **fault)
            self.assertEqual([[0, 0, 0], [10e9, 10, 0], [40e9, 10, 0], [100e9, 70, 0]], self.tracks()[0])

    def test_a_table_of_tracks_names_its_columns_and_selects_rows(self):
        rows = "0,bus,0,0\n0,car,0,5\n{0},bus,100,0\n{0},car,200,5\n"
        expected = [[[0, 0, 0], [10e9, 100, 0]], [[0, 0, 5], [10e9, 200, 5]]]
        for table, keys in (
                ("timestep_time,vehicle_id,vehicle_x,vehicle_y\n" + rows.format(10) + "11,,,\n", {}),
                ("t,Device ID,x_location,y_location\n" + rows.format(10_000), {"time_unit": "1ms"}),
                ("frame,who,east,north\n" + rows.format(250),
                 {"columns": {"time": "frame (25 fps)", "agent": "who", "x": "east", "y": 4}}),
                (rows.format(25), {"columns": {"time": "1 (400ms)", "agent": 2, "x": 3, "y": 4}}),
                ("t,id,x,y\n0,van,1,1\n" + rows.format(10), {"where": {"id": ["bus", "car"]}})):
            with self.subTest(table):
                self.write("t.csv", table)
                self.simulate(group("gossip_peer", 2, {"file": "t.csv", **keys}, layers=["flood"], messages=1))
                self.assertEqual(expected, self.tracks())
                self.run_json("out/scenario.yaml", "--out", "again")
                self.assertEqual(self.movement(), json.loads((self.folder / "again/movement.json").read_text()))

    def test_selected_tracks_keep_the_time_axis_of_their_file(self):
        self.write("t.csv", "t,id,x,y\n1700000000,a,0,0\n1700000005,b,1,1\n1700000009,b,2,2\n")
        self.simulate(group("beacon", 1, {"file": "t.csv", "where": {"id": "b"}}))
        self.assertEqual([[0, 1, 1], [5e9, 1, 1], [9e9, 2, 2]], self.tracks()[0])

    def test_a_dated_track_can_be_longer_than_any_run(self):
        self.write("t.csv", "t,x,y\n2024-01-01T00:00:00,0,0\n2024-08-18T00:00:00,19872000,0\n")
        self.simulate(group("beacon", 1, {"file": "t.csv"}))
        time, x, _ = self.tracks()[0][-1]
        self.assertGreater(time, 0)
        self.assertAlmostEqual(time / 1e9, x, places=6)

    def test_stop_early_waits_for_open_legs(self):
        self.write("t.csv", "time_s,x,y\n0,0,0\n50,100,0\n")
        client = group("consensus_client", 1, {"file": "t.csv"}, keys={"workload": {"requests": 1}})
        self.simulate(group("raft", 3, None, "replica"), client)
        self.assertTrue(50e9 < self.events("delivered")[-1]["t"] < 70e9)

    def test_a_courier_is_an_m_g_1_queue(self):
        self.simulate(group("courier", 1, {"at": [[0.5, 0.5]], "speed": 1}), stop_at="20000s", traced=True)
        self.assertAlmostEqual(1.802, statistics.mean(event["record"]["after"] for event in self.events("after")), delta=0.2)

    def test_coverage_excuses_the_range_but_not_loss_and_shrinking_keeps_the_range(self):
        peers = group("gossip_peer", 4, {"at": [[0, 0], [9, 0], [18, 0], [99, 0]]}, layers=["flood"], messages=1)
        result = self.simulate(peers, radio={"within": 10}, checks=["coverage"])
        self.assertIn("1 receipt excused", result["checks"][0]["detail"])
        self.assertEqual(0.5, result["outcome"]["movement"]["connected_pairs"])
        self.simulate(peers, radio={"within": 10}, checks=["coverage"], code=1, faults=[{"behaviour": "silent", "agents": "a[1]"}])
        # Without the range, a[2] would hear a[0], and the loss would cause nothing.
        self.simulate(peers, radio={"within": 10}, checks=["coverage"], code=1,
                      faults=[{"link": "loss", "senders": "a[1]"}, {"link": "duplicate"}])
        self.assertEqual(1, json.loads(self.conclave("shrink", "s.yaml", "--json").stdout)["faults"])

    def test_notes(self):
        peers = group("gossip_peer", 4, {"at": [[0, 0], [9, 0], [50, 0], [99, 0]], "speed": 1}, layers=["flood"], messages=1)
        result = self.simulate(peers, group("cbba", 1, {"at": [[5, 5]]}, "b", travel="tour"), radio={"within": 10},
                               checks=["coverage"])
        self.assertLessEqual({"mostly_excused", "no_effect"}, {each["kind"] for each in result["advisories"]})

    @in_both_sizes
    def test_cbba_does_each_task_at_its_place(self):
        restart = {"behaviour": "crash_recover", "agents": "a[0]", "at": "1s", "until": "3s"}
        cases = [], [{**restart, "state": "kept"}], [{**restart, "state": "lost"}], [FAST_CLOCK]
        for travel, reallocate, faults in sample(itertools.product(("tour", "shuttle"), (False, True), cases), 5):
            with self.subTest(travel=travel, reallocate=reallocate, faults=faults):
                self.simulate(group("cbba", 2, {"area": [300, 200], "speed": 70}, tasks=6, capacity=3, travel=travel,
                                    reallocate=reallocate), faults=faults)
                self.check_speed_and_tasks(70, 6)
        self.assertGreater(max(task["x"] for task in self.movement()["tasks"]), 100)

    def test_cbba_with_capacity_1_takes_the_nearest_free_task_under_both_spellings(self):
        options = {"tasks": 8, "capacity": 1, "travel": "tour", "reallocate": True, "cost_least": 1, "cost_most": 1}
        old = self.simulate(group("cbba", 1, None, members=[{"x": 0.5, "y": 0.25}], crossing="4s", **options))
        tracks, at, free = self.tracks(), (0.5, 0.25), sorted(self.movement()["tasks"], key=lambda task: task["done_ns"])
        while free:
            self.assertIs(free[0], min(free, key=lambda task: math.dist(at, (task["x"], task["y"]))))
            at = free[0]["x"], free.pop(0)["y"]
        new = self.simulate(group("cbba", 1, {"at": [[0.5, 0.25]], "speed": 0.25}, **options))
        self.assertEqual((old["fingerprint"], tracks), (new["fingerprint"], self.tracks()))

    def test_cbba_needs_a_quorum_if_a_robot_is_out_of_reach(self):
        for reallocate, quorum in itertools.product((False, True), repeat=2):
            with self.subTest(reallocate=reallocate, quorum=quorum):
                self.simulate(group("cbba", 3, {"at": [[0, 0], [1, 0], [50, 0]]}, tasks=4, reallocate=reallocate, quorum=quorum),
                              radio={"within": 10}, checks=["cbba_bundles"], stop_at="20s", code=0 if quorum and reallocate else 1)
                self.assertEqual(quorum, all(event["agent"] != 2 for event in self.events("task_held")))

    def test_the_rovers_are_within_a_quarter_of_the_published_run(self):
        result = self.run_json(PROJECT / "scenarios/python/rovers.yaml", "--out", "out", "--trace")
        self.check_speed_and_tasks(0.25, 175)
        self.assertAlmostEqual(1, self.movement()["end_ns"] / 11322e9, delta=0.25)
        self.assertAlmostEqual(1, result["outcome"]["movement"]["distance"]["total"] / 21153, delta=0.25)
        self.assertEqual(list(range(175)), sorted(event["id"] for event in self.events("timer") if event["timer"] == 0))

    def test_errors(self):
        self.write("twice.csv", "agent,x,y\n0,0,0\n0,1,0\n")
        self.write("units.csv", "x (km),y (m)\n0,0\n0,1\n")
        self.write("other.csv", "frame,who,east,north\n0,a,0,0\n0,b,0,0\n1,a,0,0\n")
        for text, agents, sections in (
                ("`columns: { x: TITLE, y: TITLE, agent: TITLE, time: TITLE }`; the file also has `frame`, `who`, `east`, `north`",
                 group("cbba", 2, {"file": "other.csv"}), {}),
                ("unknown unit",
                 group("cbba", 2, {"file": "other.csv", "columns": {"time": "1 (ticks)", "agent": 2, "x": 3, "y": 4}}), {}),
                ("applies only to `file`", group("cbba", 2, {**WAYPOINTS, "where": {"id": 1}}), {}),
                ("`range` beside `transport: tcp`", group("cbba", 2, WAYPOINTS),
                 {"radio": {"within": 1}, "network": {"transport": "tcp"}}),
                ("no agent has a position", group("cbba", 2, None), {"radio": {"within": 1}}),
                ("write `network: { range:", group("cbba", 2, WAYPOINTS), {"faults": [{"link": "range", "within": 1}]}),
                ("agents have positions", group("pbft", 4, WAYPOINTS), {"executor": "windowed"}),
                ("the agents of `a` move", group("cbba", 2, WAYPOINTS, keys={"overlay": {"within": 1}}), {}),
                ("prescribe their tracks", group("cbba", 2, WAYPOINTS, travel="tour"), {}),
                ("1 place for 2 agents", group("cbba", 2, {"at": [[0, 0]]}), {}),
                ("lower `speed`", group("cbba", 2, {**WAYPOINTS, "speed": 1e9}), {}),
                ("two places at once", group("cbba", 2, {"file": "twice.csv"}), {}),
                ("different units", group("cbba", 2, {"file": "units.csv"}), {}),
                ("a[0] has no position", group("runner", 1, None), {}),
                ("a[0] cannot steer", group("runner", 1, WAYPOINTS), {}),
                ("at most the group's 2", group("runner", 1, {"area": [1, 1], "speed": 2}, speed=3), {})):
            with self.subTest(text):
                result = self.conclave("run", self.scenario(agents, **sections))
                self.assertNotEqual(0, result.returncode)
                self.assertIn(text, result.stdout + result.stderr)


if __name__ == "__main__":
    unittest.main()
