"""Graph files as overlays and as platforms, and round trips as rows."""

import gzip
import heapq
import json
import random
import unittest

from support import USAGE, CliTest

STAR = "{ star: { hosts: 4 } }"
GRAPH = "{ graph: { file: graph } }"
GRAPHML = """<?xml version="1.0"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
  <key id="d0" for="node" attr.name="label"/>
  <key id="d1" for="edge" attr.name="latency_ms"><default>10</default></key>
  <graph edgedefault="undirected">
    <node id="n0"><data key="d0">Oslo</data></node><node id="n1"/><node id="n2"/><node id="n10"/>
    <edge source="n0" target="n1"/>
    <edge source="n1" target="n2"><data key="d1">20</data></edge>
    <edge source="n2" target="n10"><data key="d1">30</data></edge>
  </graph>
</graphml>
"""
# NetworkX writes one key for the integers of an attribute and one for its floats.
MIXED_GRAPHML = GRAPHML.replace('<graph ', '<key id="d2" for="edge" attr.name="latency_ms" attr.type="double"/><graph ').replace(
    '"d1">30', '"d2">30.0')
GML = """Creator "a [tool]"
graph [  # of four cities
  node [ id 0 label "Bern" graphics [ x 1 ] ] node [ id 1 label "G&#232;ne" ]
  node [ id 2 label "Oslo" ] node [ id 3 label "Riga" ]
  edge [ source 0 target 1 latency "10 ms" ]
  edge [ source 1 target 2 latency 20 ]
  edge [ source 2 target 3 latency 3.0e1 ]
]
"""


class Graphs(CliTest):
    def scenario(self, graph, platform=GRAPH, overlay="", group="", more=""):
        self.write("graph", graph)
        return self.write("x.yaml", f"seed: 1\nplatform: {platform}\nstop_at: 20s\n{more}\nagents:\n"
                                    "  - { group: first, count: 2, stack: [traffic] }\n"
                                    f"  - {{ group: peer, stack: [flood, gossip_peer], overlay: {{ file: graph{overlay} }}, "
                                    f"gossip_peer: {{ messages: 1 }}{group} }}\n")

    def deliveries(self, scenario, *options):
        """The first message that each peer receives: the time since the flood began, by rank."""
        self.report = self.run_json(scenario, "--out", "out", *options)
        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        start = next(event for event in events if event.get("event") == "sent")
        times = {start["agent"] - 2: 0}
        for event in events:
            if event.get("event") == "delivered":
                times.setdefault(event["agent"] - 2, event["t"] - start["t"])
        return [times[rank] for rank in range(len(times))]

    def test_each_edge_of_a_route_loses_messages(self):
        def run(table, *options, ends="ac", **keys):
            self.write("graph", table)
            agents = [{"group": "sender", "count": 1, "stack": ["traffic"], "traffic": {"to": "sink"}, "hosts": [ends[0]],
                       "workload": {"requests": 2000, "every": "1ms"}},
                      {"group": "sink", "count": 1, "stack": ["traffic"], "hosts": [ends[1]]}]
            scenario = {"seed": 1, "platform": {"graph": {"file": "graph", "latency": "1ms", **keys}},
                        "agents": agents, "stop_at": "9s"}
            report = self.run_json(self.write("x.yaml", json.dumps(scenario)), "--no-trace", *options)
            return report["work"]["messages"]["completed"] / 2000, report["fingerprint"]

        table = "from,to,packet_loss\na,b,0.2\nb,c,0.5\nc,b,0\n"
        lossy = run(table)
        self.assertAlmostEqual(0.8 * 0.5, lossy[0], delta=0.035)
        self.assertAlmostEqual(0.8, run(table, ends="ca")[0], delta=0.035)
        self.assertAlmostEqual(0.7, run(table, "--set", "heal_at=1s")[0], delta=0.035)
        self.assertEqual(lossy, run("from,to,loss (%)\na,b,20\nb,c,50\n", "--set", "executor=exact"))
        self.assertEqual(lossy, run(table, "--set", "executor=windowed", "--threads", "2"))
        self.assertEqual(run("from,to,oneway\na,b,0\nb,c,1\n"), run(table, columns={"loss": "none"}))

    def milliseconds(self, *arguments, **options):
        return [round(time / 1e6) for time in self.deliveries(self.scenario(*arguments, **options))]

    def error(self, *arguments, **options):
        return self.expect(USAGE, self.conclave("validate", self.scenario(*arguments, **options))).stderr


class Overlays(Graphs):
    def test_every_form_of_a_path_of_four_nodes_is_the_same_graph(self):
        for graph in ("0,1\n1,2\n2,3\n",
                      "% sym unweighted\n1 2\n2 3\n3 4\n",
                      "# FromNodeId\tToNodeId\n701\t3\n701\t1239\n1239\t7018\n",
                      "Source,Target,Type,Weight\nBern,Gent,Undirected,1\nOslo,Gent,Undirected,1\nOslo,Riga,Undirected,1\n",
                      "Bern Gent {}\nGent Oslo {'weight': 2, 'cost': 3}\nOslo Riga {}\n",
                      "node1,node2\nnode2,node3\nnode3,node10\n",
                      "192.168.100.1;192.168.100.102\n192.168.100.102;192.168.100.103\n192.168.100.103;192.168.101.1\n",
                      "id,node1_id,node2_id,capacity\n10,0,1,500\n11,1,2,500\n12,2,3,500\n",
                      "peer[0],peer[1]\npeer[1],peer[2]\npeer[2],peer[3]\n",
                      "%%MatrixMarket matrix coordinate real symmetric\n% a, b\n4 4 3\n2 1 .5\n3 2 1\n4 3 2\n",
                      GRAPHML,
                      GML,
                      "# provider|customer|relation\n10|20|-1\n20|30|0\n30|40|-1\n",
                      "Bern,+CH1 Gent,+BE2 6\nGent,+BE2 Oslo,+NO3 12\nOslo,+NO3 Riga,+LV4 9\n",
                      "Site 1,Site 2\nSite 2,Site 3\nSite 3,Site 4\n",
                      "a|x,b|x\nb|x,c|x\nc|x,d|x\n",
                      gzip.compress(GRAPHML.encode()),
                      gzip.compress(b"0 1\n") + gzip.compress(b"1 2\n2 3\n")):
            with self.subTest(graph):
                self.assertEqual([0, 1, 2, 3], self.milliseconds(graph, STAR.replace("4", "6")))
                self.assertEqual([], self.report["warnings"])

    def test_columns_can_be_chosen(self):
        for columns in ("{ from: left, to: Right }", "{ from: 2, to: 3 }"):
            self.assertEqual([0, 1, 2], self.milliseconds("id,left,right\n7,0,1\n8,1,2\n", STAR, f", columns: {columns}"))
        self.assertIn("there is no column `lft`; did you mean `left`?",
                      self.error("id,left,right\n7,0,1\n", STAR, ", columns: { from: lft, to: right }"))

    def test_guesses_and_unused_columns_are_reported(self):
        self.milliseconds("city,partner\nBern,Gent\nGent,Oslo\n", STAR)
        self.assertIn("line 2: the edges are taken to begin here", self.report["warnings"][0])
        self.assertEqual([0, 1, 1], self.milliseconds("from,to\nBérn,Gent\nBe\u0301rn,Oslo\n", STAR))
        self.milliseconds(GRAPHML, STAR)
        self.assertIn("from `n0` as peer[0] to `n10` as peer[3]", self.report["notes"][0])
        self.assertIn("an overlay does not use the column `latency_ms`", self.report["notes"][1])

    def test_labels_are_compared_as_in_joins(self):
        self.assertEqual([0, 1, 2], self.milliseconds("from,to\nBern,Gent\nGENT,Oslo\n", STAR))
        for similar in "Gent.", "Ｇｅｎｔ":
            self.assertIn(f"line 3, column 1: `Gent` and `{similar}` may be one node or two",
                          self.error(f"from,to\nBern,Gent\n{similar},Oslo\n", STAR))

    def test_errors_name_the_cause(self):
        self.assertIn("the graph has 3 nodes, from `a` to `c`, but the overlay has 4",
                      self.error("a,b\nb,c\n", STAR, group=", count: 4"))
        for graph, cause in ((gzip.compress(b"0 1\n1 2\n")[:-3], "the gzip data is cut off"),
                             ("%%MatrixMarket matrix coordinate pattern general\n3 3 3\n1 2\n2 3\n", "3 entries are announced"),
                             ("%%MatrixMarket matrix coordinate pattern general\n3 3 1\n0 2\n", "line 3, column 1: found `0`"),
                             (GRAPHML[:300], "invalid XML"), (GRAPHML.replace(' target="n2"', ""), "line 8: the element `edge`"),
                             (GML[:-8], "may be cut off"), (GML.replace("target 3", "target 9"), "line 7: the edge names `9`"),
                             ("graph G {\n a -- b\n}\n", "format DOT"),
                             ("0,1\n1,2\n2,x\n", "line 3, column 2: found `x`")):
            self.assertIn(cause, self.error(graph, STAR))


class Platforms(Graphs):
    def test_a_flood_takes_the_shortest_paths(self):
        for nodes in (40, 300):  # routes in a table, and on demand
            chance = random.Random(nodes)
            pairs = {(chance.randrange(node), node) for node in range(1, nodes) for _ in range(2)}
            edges = [(a, b, chance.randrange(100, 90_000)) for a, b in sorted(pairs)]
            distance, queue = {}, [(0, 0)]
            while queue:
                so_far, node = heapq.heappop(queue)
                if distance.setdefault(node, so_far) == so_far:
                    for a, b, latency in edges:
                        if node in (a, b) and a + b - node not in distance:
                            heapq.heappush(queue, (so_far + latency, a + b - node))
            graph = "from,to,latency (us)\n" + "".join(f"site-{a},site-{b},{latency}\n" for a, b, latency in edges)
            scenario = self.scenario(graph, "{ graph: { file: graph, bandwidth: 1000Tbps, edge_bandwidth: 1000Tbps } }")

            # Latencies are whole microseconds. A copy that queues behind another one is a nanosecond later.
            self.assertEqual([distance[node] for node in range(nodes)], [time // 1000 for time in self.deliveries(scenario)])
            if nodes == 40:
                exact, windowed = (self.run_json(scenario, "--set", f"executor={name}") for name in ("exact", "windowed"))
                self.assertEqual(exact["fingerprint"], windowed["fingerprint"])

    def test_latencies_in_every_form(self):
        for graph, keys in ((GRAPHML, ""), (MIXED_GRAPHML, ""), (GML, ""),
                            ("from,to,latency_micros\n0,1,10000\n1,2,20000\n2,3,30000\n", ""),
                            ("source,destination,min,avg,max\n0,1,1,20,99\n1,2,1,40,99\n2,3,1,60,99\n", ""),
                            ("from,to,latency\n,,s\n0,1,.01\n1,2,.02\n2,3,.03\n", ""),
                            ("from;to;RTT (s)\n0;1;0,02\n1;2;0,04\n2;3;60ms\n", ""),
                            ("from;to;latency_us;load\n0;1;10.000;0,5\n1;2;20.000;1\n2;3;30.000;1\n", ""),
                            ("from,to,delay_us\n1,0,5000\n0,1,10000\n2,1,20000\n2,3,\n", ", latency: 30ms"),
                            ("%%MatrixMarket matrix coordinate real symmetric\n4 4 3\n2 1 .01\n3 2 .02\n4 3 .03\n",
                             ", columns: { latency: 3 (s) }")):
            with self.subTest(graph):
                self.assertEqual([0, 10, 30, 60], self.milliseconds(graph, f"{{ graph: {{ file: graph{keys} }} }}"))
        self.assertIn("no column has a title such as `latency_ms`", self.error("0,1\n"))
        self.assertIn("line 2, column 4: `5` lacks its unit", self.error("from,to,latency,bandwidth\n0,1,1,5\n"))

    def test_latencies_from_coordinates(self):
        """A quarter of a great circle of the radius 6,371 km has 10,007.5 km, and a twelfth has 3,335.8 km."""
        places = ["Latitude 0 Longitude 135", "Latitude 0 Longitude -135", "Latitude -30 Longitude -135", ""]
        graph = "graph [" + "".join(f" node [ id {node} {place} ]" for node, place in enumerate(places))
        graph += "".join(f" edge [ source {node} target {node + 1} ]" for node in range(3)) + " ]"
        self.assertIn("`latency_per_km: 5us`", self.error(graph))
        self.assertIn("a node without coordinates", self.error(graph, "{ graph: { file: graph, latency_per_km: 1ms } }"))
        platform = "{ graph: { file: graph, latency_per_km: 100us, latency: 2ms } }"
        self.assertEqual([0, 1001, 1334, 1336], self.milliseconds(graph, platform))
        self.assertIn("graph: 1 of 3 edges take the platform's `latency`", self.report["notes"])
        self.assertIn("needs nodes with the attributes `latitude`", self.error(GML, platform))

    def test_a_pair_without_an_edge_takes_the_shortest_path_and_its_bandwidth(self):
        scenario = self.write("x.yaml", """\
seed: 1
platform: { graph: { file: graph } }
agents:
  - { group: sender, count: 1, hosts: [a], stack: [traffic], traffic: { to: receiver }, workload: { requests: 1, payload: 1MB } }
  - { group: receiver, count: 1, hosts: [d], stack: [traffic] }
stop_at: 10s
""")
        for model, title in (("message", "bandwidth_mbps"), ("flow", "bandwidth_mbps"), ("message", "capacity_mbps")):
            self.write("graph", f"from,to,latency_ms,{title}\na,b,10,80\nb,d,10,1\nb,d,10,8\na,c,5,800\nc,d,50,\n")
            report = self.run_json(scenario, "--set", f"network.model={model}")
            self.assertEqual(1020, report["metrics"]["latency_ns"]["max"] // 1_000_000, model)
            self.assertIn("graph: 1 of 5 edges take the platform's `edge_bandwidth`", report["notes"])


class RoundTripRows(CliTest):
    def test_equal_the_matrix(self):
        resolved = []
        for table in (",a,b,c\na,2,11,31\nb,11,1,20\nc,31,20,1\n",
                      "source,destination,min,avg,max,mdev\na,a,1,2,3,1\na,b,1,9,99,1\na,b,1,11,99,1\n"
                      "b,a,1,12,99,1\nc,b,1,20,99,1\n"):
            self.write("rtt.csv", table)
            self.write("x.yaml", "seed: 1\nplatform: { regions: { file: rtt.csv } }\nstop_at: 1s\n"
                                 "agents: [{ group: a, count: 3, stack: [traffic], workload: { requests: 1 } }]\n")
            warnings = self.run_json("x.yaml", "--out", "out")["warnings"]
            resolved.append((self.folder / "out/scenario.yaml").read_text())
        self.assertEqual(resolved[0], resolved[1])
        self.assertIn("no round-trip time for 1 of 3 pairs, such as `a` and `c`; they take the shortest path", warnings[0])


if __name__ == "__main__":
    unittest.main()
