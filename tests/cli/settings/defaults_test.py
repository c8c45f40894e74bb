"""The help, the option pages and the schema give the defaults that a run uses."""

import json
import unittest

import yaml

from sizes import only_in_full
from support import OK, PROJECT, CliTest


def changed_defaults(component, used, stated=()):
    fixed = {option["name"]: option["default"] for option in component["options"]
             if option["default"] and not option.get("derived") and option["type"] != "text" and option["name"] not in stated}
    return {f"{component['name']}.{key}" for key, value in used.items()
            if isinstance(value, str) and value != fixed.get(key, value)}


class Defaults(CliTest):
    def said(self, *arguments):
        return self.expect(OK, self.conclave(*arguments)).stdout

    def test_all_three_give_the_same_default(self):
        keys = json.loads(self.said("schema"))["properties"]
        keys |= keys["agents"]["items"]["properties"]
        pages = self.said("explain", "--all")
        for owner, option, words, cell in (("hierarchy_member", "switch_roles", "default true", "`true`"),
                                           ("exactly_once", "window", "default 65536", "`65536`"),
                                           ("crypto", "signatures", "default modelled", "`modelled`"),
                                           ("pbft", "batch", "derived from the scenario; otherwise 100",
                                            "derived; otherwise `100`")):
            with self.subTest(option):
                self.assertIn(words, self.said("explain", f"{owner}.{option}"))
                self.assertIn(f"({words})", keys[owner]["properties"][option]["description"])
                self.assertRegex(pages.split(f"### {owner}\n")[1].split("### ")[0], rf"\| `{option}` \|.* \| {cell} \|")
        self.assertIn("derived from the scenario; otherwise 5s", self.said("explain", "progress.within"))
        self.assertIn("derived from the scenario; otherwise 5s", self.said("explain", "catch_up.within"))

    @only_in_full
    def test_a_run_changes_only_the_defaults_that_are_called_derived(self):
        """Takes one shipped scenario for each stack, and puts it on slow links."""
        described = json.loads(self.said("explain", "--all", "--json"))
        components = {each["name"]: each for each in described if each["kind"] in ("protocol", "layer")}
        checkers = {each["name"]: each for each in described if each["kind"] == "checker"}
        seen, wrong = set(), set()
        for file in sorted(PROJECT.glob("scenarios/*/*.yaml")):
            written = yaml.safe_load(file.read_text())
            names = {name for group in written.get("agents", []) for name in group.get("stack", ["a program"])}
            if "include" in written or names <= seen or not names <= components.keys():
                continue
            changes = ["stop_at=1ms", "heal_at=0s", "faults=[]", "outages=[]", "checks=[]", "expect={}",
                       "platform.star.latency=400ms"]
            changes += [f"agents.{group['group']}.workload.start=0s" for group in written["agents"]
                        if "start" in group.get("workload", {})]
            if self.conclave("run", file, "--out", "out", *(f"--set={each}" for each in changes)).returncode > 1:
                continue  # it has another platform
            seen |= names
            recorded = yaml.load((self.folder / "out/scenario.yaml").read_text(), yaml.BaseLoader)
            for stated, group in zip(written["agents"], recorded["agents"]):
                for name in group["stack"]:
                    wrong |= changed_defaults(components[name], group.get(name, {}), stated.get(name, ()))
            for check in recorded["promised_checks"]:
                for name, used in check.items() if isinstance(check, dict) else ():
                    wrong |= changed_defaults(checkers[name], used)
        self.assertGreater(len(seen), 25)
        self.assertEqual(set(), wrong)


if __name__ == "__main__":
    unittest.main()
