"""By default a hierarchy uses all cores, its fast hosts and its memory, and keeps distant workers busy."""

import unittest

import yaml
from allocation_support import AllocationTest, latency_s, short_hierarchy


UNEVEN_LINKS = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="all" routing="Cluster">%s</zone></platform>
""" % "".join(f"""<host id="h{rank}" speed="{1010 - rank}Mf"/><link id="l{rank}" bandwidth="{bandwidth}" latency="1ms"/>"""
              f"""<host_link id="h{rank}" up="l{rank}" down="l{rank}"/>"""
              for rank, bandwidth in enumerate(("1Gbps", "10Mbps", "1Gbps", "1Gbps")))


def one_job(members, job, options=None, **star):
    return short_hierarchy(members, options, job, {"requests": 1}, platform={"star": star})


def root(report):
    return next(each["agent"] for each in report["outcome"]["hierarchy"]["assignments"] if each["role"] == "root")


class StatedHardware(AllocationTest):
    def assert_takes(self, seconds, document):
        report = self.run_document(document)
        job = report["outcome"]["hierarchy"]["jobs"][0]
        self.assertAlmostEqual(seconds, job["measured"]["makespan_ns"] / 1e9, delta=0.05)
        self.assertAlmostEqual(seconds, job["predicted"]["makespan"] / 1e9, delta=0.05)
        return report

    def test_workers_use_all_cores(self):
        job = {"tasks": 32, "work": "1Gf"}
        self.assert_takes(2, one_job(3, job, cores=8))
        self.assert_takes(16, one_job(3, job, {"all_cores": False}, cores=8))

    def test_members_that_fill_a_shared_host_take_one_core_each(self):
        self.assert_takes(1, one_job(9, {"tasks": 8, "work": "1Gf"}, {"structure": "flat"}, hosts=3, cores=4))

    def test_the_fastest_host_works_wherever_it_is_listed(self):
        for speeds, first in ((["10Gf", "1Gf", "1Gf"], 1), (["1Gf", "1Gf", "10Gf"], 0), (["10Gf", "1Gf", "500Mf"], 2)):
            with self.subTest(speeds):
                document = one_job(3, {"tasks": 24, "work": "1Gf"})
                document["agents"][0]["host_speed"] = speeds
                self.assertEqual(f"member[{first}]", root(self.assert_takes(2.2, document)))

    def test_member_0_starts_if_the_electors_differ_in_more_than_speed(self):
        table = {"workers": ["member[1]", "member[2]"], "graph": [{"times": ["1s", "2s"]}]}
        for name, job, options, sections in (
                ("abilities", None, {"profiles": [{"first": 1, "abilities": [10, 90]}]}, {}),
                ("memory", None, {"profiles": [{"first": 1, "memory": "8GB"}]}, {}),
                ("workers", table, None, {}),
                ("handling", None, None, {"processors": "shared"}),
                ("links", None, None, {"platform": {"file": str(self.write("links.xml", UNEVEN_LINKS))}})):
            with self.subTest(name):
                document = {**one_job(3, job or {"tasks": 2}, options), **sections}
                document["agents"][0]["handling"] = "10us"
                if name != "links":
                    document["agents"][0]["host_speed"] = ["1010Mf", "1Gf", "1Gf"]
                self.assertEqual("member[0]", root(self.run_document(document)))

    def test_a_first_root_of_a_higher_rank_is_replaced(self):
        for election in "lease", "bully", "ring":
            for at in "0s", "52ms", "1s":
                with self.subTest(election=election, at=at):
                    document = one_job(5, {"tasks": 12, "work": "1Gf"}, {"election": election})
                    document["agents"][0]["host_speed"] = ["2Gf", "2Gf", "1Gf", "2Gf", "2Gf"]
                    report = self.run_document({**document, "faults": [{"behaviour": "crash", "agents": "member[2]", "at": at}]})
                    self.assertEqual((1, 12), (report["outcome"]["hierarchy"]["leaders_elected"],
                                               report["work"]["job_tasks"]["completed"]))

    def test_small_tasks_run_beside_one_with_most_of_the_memory(self):
        for scheduler in "adaptive", "earliest_finish", "heft":
            for workers in 1, 2:
                with self.subTest(scheduler=scheduler, workers=workers):
                    graph = [{"work": "10Gf", "memory": size} for size in workers * ["6GB"] + 7 * workers * ["100MB"]]
                    self.assert_takes(10, one_job(workers + 1, {"graph": graph}, {"memory": "8GB", "scheduler": scheduler},
                                                  cores=8))

    def test_tasks_that_fill_the_memory_run_in_turn(self):
        self.assert_takes(30, one_job(3, {"tasks": 12, "work": "10Gf", "memory": "3GB"}, {"memory": "8GB"}, cores=8))

    def window(self, work, options=None):
        document = short_hierarchy(8, options, {"tasks": 60, "layers": 2, "work": work},
                                   {"requests": 8, "rate": "3/s", "start": "5s"}, platform={"star": {"latency": "25ms"}})
        report = self.run_document(document, "--out", "out")
        recorded = yaml.safe_load((self.folder / "out/scenario.yaml").read_text())
        return recorded["agents"][0]["hierarchy_member"]["window"], latency_s(report)

    def test_the_window_covers_the_round_trip(self):
        """A round trip takes 100 ms."""
        window, latency = self.window("20Mf")
        self.assertEqual(6, window)
        self.assertLess(latency, 0.6)
        self.assertEqual(2, self.window("100Mf")[0])

        window, latency = self.window("20Mf", {"window": 2})
        self.assertEqual(2, window)
        self.assertGreater(latency, 1.2)


if __name__ == "__main__":
    unittest.main()
