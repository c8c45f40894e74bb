"""A sample of faulty members can include the root. The checkers then judge what the other members take from it."""

import unittest

from scale_support import ScaleTest, star
from support import CHECK_FAILED

BYZANTINE_ROOT = {"behaviour": "report_twice", "agents": "member[0]"}


def hierarchy(*faults, checks=("tree", "capacity"), **options):
    return {"platform": star(13, "1ms"),
            "agents": [{"group": "member", "count": 12, "stack": ["hierarchy_member"], "hierarchy_member": options},
                       {"group": "owner", "count": 1, "stack": ["job_owner"], "workload": {"requests": 1},
                        "job_owner": {"job": {"tasks": 30, "work": "50Mf", "kinds": len(options.get("roles", [1]))}}}],
            "faults": [BYZANTINE_ROOT, *faults], "stop_at": "3s", "checks": checks}


class ByzantineRoot(ScaleTest):
    def failure(self, scenario):
        """The listed check, which must fail."""
        check = self.simulate(scenario, code=CHECK_FAILED)["checks"][0]
        self.assertEqual("fail", check["verdict"])
        return check

    def test_the_places_and_roles_of_the_other_members_are_judged(self):
        checks = self.simulate(hierarchy())["checks"]
        self.assertEqual([("tree", 11), ("capacity", 11)], [(check["name"], check["judged"]) for check in checks[:2]])

    def test_a_root_that_nobody_follows_leaves_nothing_to_judge(self):
        for name in "tree", "capacity":
            with self.subTest(name):
                alone = hierarchy({"behaviour": "crash", "agents": "member[1..11]", "at": "0s"}, checks=[name])
                self.assertEqual("vacuous", self.failure(alone | {"promised_checks": False})["state"])

    def test_a_member_without_a_place_is_found(self):
        unheard = {"link": "loss", "probability": "100%", "senders": "member[7]"}
        check = self.failure(hierarchy(unheard, checks=[{"tree": {"outside": "500ms"}}]))
        self.assertIn("member[7] is live and has had no place", check["detail"])

    def test_roles_that_exclude_each_other_are_found(self):
        scenario = hierarchy(checks=[{"capacity": {"exclusive": [["build", "review"]]}}],
                             roles=[{"skill": "build", "fewest": 8}, {"skill": "review", "fewest": 8}],
                             profiles=[{"first": 0, "count": 12, "abilities": [100, 100, 100], "roles": 2}])
        self.assertRegex(self.failure(scenario)["detail"], "follows a Byzantine root .* beside one that excludes it")


if __name__ == "__main__":
    unittest.main()
