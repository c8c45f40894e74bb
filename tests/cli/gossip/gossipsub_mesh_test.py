"""GossipSub: the mesh forms, stays within its bounds, and heals after faults."""

import unittest

from gossipsub_support import DIALS_10, MS, S, GossipSubTest, peers, reachable

EVERYONE = list(range(60))


def idle_peers(count, overlay, options=None, stop_at="10s"):
    """Nobody publishes, so there is nothing to check, and only idle traffic to observe."""
    return peers(count, overlay, options, {"messages": 0}, stop_at, promised_checks=False, stop_early=False)


class Formation(GossipSubTest):
    def test_the_mesh_is_symmetric_and_has_its_outbound_links(self):
        # Only peer[0..19] are dialled by the others, so they must prune.
        edges = [(i, (i + step) % 20) for i in range(20) for step in (1, 2, 3, 4, 5, 6)]
        edges += [(i, (3 * i + step) % 20) for i in range(20, 40) for step in range(12)]
        _, trace = self.traced(idle_peers(40, self.edge_list(edges)))
        meshes = trace.meshes()
        self.assert_healthy(meshes, list(range(40)))
        for agent, mesh in meshes.items():
            self.assertGreaterEqual(sum((agent, peer) in edges for peer in mesh), 2, agent)

    def test_heartbeats_have_different_phases(self):
        _, trace = self.traced(idle_peers(60, DIALS_10, stop_at="1s"))
        tenths = {event["t"] // (100 * MS) for event in trace.events("emitted", "gossipsub_mesh")}
        self.assertEqual(set(range(10)), tenths)

    def test_an_oversized_mesh_is_pruned_to_d_and_stays_so_during_the_backoff(self):
        # The hub has dialled its 20 neighbours, so it accepts all their GRAFTs, and they have no other choice.
        star = self.edge_list((0, i) for i in range(1, 21))
        _, trace = self.traced(idle_peers(21, star, {"prune_backoff": "10s"}, "14s"))
        sizes = [len(event["record"]["peers"]) for event in trace.events("emitted", "gossipsub_mesh") if event["agent"] == 0]
        self.assertLessEqual(max(sizes), 12)
        pruned = {receiver: left for left, _, _, receiver in trace.deliveries("gossipsub_prune") if left < 9 * S}
        self.assertEqual(6, len(trace.meshes(min(pruned.values()))[0]))
        self.assertEqual(set(range(1, 21)) - set(pruned), trace.meshes(9 * S)[0])
        for peer, time in pruned.items():
            again = [left for left, _, sender, _ in trace.deliveries("gossipsub_graft") if sender == peer and left > time + S]
            self.assertTrue(10 * S < min(again) - time < 13 * S, (peer, time, again))

    def test_a_full_mesh_rejects_peers_that_dialled_in(self):
        star = self.edge_list((i, 0) for i in range(1, 21))
        _, trace = self.traced(idle_peers(21, star))
        self.assertEqual(12, len(trace.meshes()[0]))
        self.assertEqual(8, len(trace.deliveries("gossipsub_prune")))

    def test_links_that_carry_messages_need_few_probes(self):
        def grafts(scenario):
            return self.result(scenario)["metrics"]["messages_by_kind"]["gossipsub_graft"]
        busy = peers(60, DIALS_10, publishing={"messages": 60, "publishers": 60, "every": "500ms"}, stop_at="30s")
        self.assertLess(grafts(busy), grafts(idle_peers(60, DIALS_10, stop_at="30s")) / 2)


class Healing(GossipSubTest):
    def healed(self, faults, live, at_s=30, overlay=DIALS_10, **more):
        """Checks the mesh at this time, and that a message then reaches all live peers without the help of IHAVE."""
        options = {"mcache_gossip": 0, "flood_publish": False}
        _, trace = self.traced(peers(60, overlay, options, {"start": f"{at_s}s"}, f"{at_s + 1}s", faults=faults, **more))
        self.assert_healthy(trace.meshes(), live)
        self.assertEqual(set(live) - {0}, set(trace.receipts()[at_s * S]))
        return trace

    def test_a_crashed_peer_leaves_the_mesh_within_nine_heartbeats(self):
        trace = self.healed([{"behaviour": "crash", "agents": "peer[59]", "at": "7s"}], EVERYONE[:59], 18)
        lost = trace.events("emitted", "gossipsub_peer_lost")
        self.assertEqual(trace.meshes(7 * S)[59], {event["agent"] for event in lost})
        for event in lost:
            self.assertEqual(59, event["record"]["peer"])
            self.assertTrue(10 * S <= event["t"] <= 16 * S + 20 * MS, event)

    def test_half_of_the_peers_crash(self):
        self.healed([{"behaviour": "crash", "agents": "peer[30..59]", "at": "5s"}], EVERYONE[:30], 40)

    def test_restarts(self):
        for state in ("kept", "lost"):
            for until in ("6s", "20s"):
                with self.subTest(state=state, until=until):
                    self.healed([{"behaviour": "crash_recover", "agents": "peer[30..59]", "at": "5s", "until": until,
                                  "state": state}], EVERYONE)

    def test_host_outages(self):
        self.healed([], EVERYONE, outages=[{"host": f"host-{i}", "at": f"{i % 2 * 5}s", "until": "20s"} for i in range(40, 60)])

    def test_churn(self):
        self.healed([{"behaviour": "churn", "agents": "peer[1..59]", "up": "10s", "down": "10s", "state": "lost",
                      "until": "30s"}], EVERYONE, 45)

    def test_loss(self):
        self.healed([{"link": "loss", "probability": "50%", "until": "20s"}], EVERYONE, 32)

    def test_the_two_sides_of_a_partition_join_again(self):
        for start in ("0s", "5s"):
            with self.subTest(start=start):
                trace = self.healed([{"link": "partition", "between": ["peer[0..29]", "peer[30..59]"], "from": start,
                                      "until": "40s"}], EVERYONE, 48)
                self.assertEqual(set(range(30)), reachable(trace.meshes(39 * S), 0))

    def test_a_returning_peer_is_told_what_it_missed(self):
        # All its neighbours are mesh peers, to which no heartbeat sends IHAVE.
        for state in ("kept", "lost"):
            scenario = peers(4, None, publishing={"start": "4s"}, faults=[
                {"behaviour": "crash_recover", "agents": "peer[3]", "at": "3500ms", "until": "4500ms", "state": state}])
            self.assertIn(3, self.traced(scenario)[1].receipts()[4 * S])

    def test_corrupted_control_messages_do_no_lasting_harm(self):
        faults = [{"behaviour": "corrupt_bytes", "agents": "peer[50..59]", "probability": "50%"}]
        scenario = peers(60, DIALS_10, publishing={"messages": 10, "payload": "2kB"}, stop_at="15s", faults=faults,
                         checks=[{"coverage": {"within": "4s"}}])
        self.result(scenario)


if __name__ == "__main__":
    unittest.main()
