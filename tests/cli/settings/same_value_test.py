"""`--set` with the value that an option already has keeps the fingerprint, or is refused.

The test covers every option in the catalogue whose default is a map or a list, or that has a short form. Each is tried as a
scenario states it, and left at its default.
"""

import copy
import json
import unittest

import yaml

from option_scenarios import OF_COMPONENT, OF_FAMILY, consensus
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, USAGE, CliTest

CHOICE_TYPES = {"mechanism", "scoring", "strategy", "context", "scheduler"}
HIDDEN_LOCK = consensus(faults=[{"behaviour": "hidden_lock", "agents": "replica[0]", "confidant": "replica[3]"}])


def is_compound(option):
    default = option["default"] or ""
    has_short_form = " or " in option["type"] and any(word in option["type"] for word in ("section", "map", "list"))
    return default.startswith(("{", "[")) and default != "[]" or has_short_form or option["type"] in CHOICE_TYPES


def compound_options(component, catalogue):
    """Their paths. An embedded protocol counts as a component, where stating one option may end the derivation of another."""
    for option in component["options"]:
        if option["type"].startswith("options of"):
            embedded = next(each for each in catalogue if (each["kind"], each["name"]) == ("protocol", option["name"]))
            yield from ((option["name"], *path) for path in compound_options(embedded, catalogue))
        elif is_compound(option):
            yield (option["name"],)


def place_of(component, scenario):
    """The path of the component's options, or None if the scenario does not use it."""
    for position, group in enumerate(scenario["agents"]):
        if component["name"] in group["stack"]:
            return "agents", position, component["name"]
    for position, fault in enumerate(scenario.get("faults", [])):
        if fault.get(component["kind"]) == component["name"]:
            return "faults", position
    return None


def value_at(document, path):
    for key in path:
        document = document[key] if isinstance(document, list) else (document or {}).get(key)
    return document


def settings(path, value):
    """Every way to state a part of the value again. A list entry is also named by each of its texts, as a map's would be."""
    if isinstance(value, dict):
        for key, part in value.items():
            yield from settings(f"{path}.{key}", part)
    elif isinstance(value, list):
        for position, item in enumerate(value[:1]):
            yield from settings(f"{path}[{position}]", item)
        for item in value:
            if isinstance(item, dict) and isinstance(item.get("of"), str):
                yield from settings(f"{path}.{item['of']}", item["weight"])
                yield from settings(f"{path}.{item['of']}", {key: item[key] for key in ("weight", "unit")})
    else:
        yield f"{path}={value or json.dumps(value)}"


class SameValue(CliTest):
    def fingerprint(self, *arguments):
        """None if the scenario is refused."""
        result = self.conclave("run", "s.yaml", "--json", "--no-trace", "--cause-runs=0", *arguments)
        self.assertIn(result.returncode, (OK, CHECK_FAILED, USAGE), result.stderr)
        return None if result.returncode == USAGE else json.loads(result.stdout)["fingerprint"]

    def accepted_settings(self, scenario, place, option):
        self.write("s.yaml", json.dumps(scenario))
        before = self.fingerprint("--out", "first")
        if before is None:
            return 0
        recorded = yaml.load((self.folder / "first/scenario.yaml").read_text(), yaml.BaseLoader)
        path = f"agents.{scenario['agents'][place[1]]['group']}.{place[2]}" if place[0] == "agents" else f"faults[{place[1]}]"
        value = value_at(recorded, (*place, *option))
        accepted = 0
        for setting in sample(settings(".".join((path, *option)), value), 4) if value is not None else ():
            after = self.fingerprint("--out", "second", "--set", setting)
            with self.subTest(setting):
                self.assertIn(after, (before, None))
            accepted += after is not None
        return accepted

    @in_both_sizes
    def test_stating_a_value_again_changes_nothing(self):
        known = [each for table in (OF_COMPONENT, OF_FAMILY) for scenarios in table.values() for each in scenarios] + [HIDDEN_LOCK]
        accepted = set()
        catalogue = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        for component in catalogue:
            for option in compound_options(component, catalogue):
                used = [each for each in (*OF_COMPONENT.get(component["name"], []), *known) if place_of(component, each)]
                self.assertTrue(used, f"option_scenarios.py needs a scenario with `{component['name']}`")
                place = place_of(component, used[0])
                stating = [each for each in used if value_at(each, (*place_of(component, each), *option)) is not None]
                plain = copy.deepcopy(used[0])
                (value_at(plain, (*place, *option[:-1])) or {}).pop(option[-1], None)
                for scenario in (plain, *stating[:1]):
                    if self.accepted_settings(scenario, place_of(component, scenario), option):
                        accepted.add(".".join((component["name"], *option)))
        self.assertLessEqual({"auctioneer.criteria", "auctioned.auctioneer.criteria", "job_owner.job"}, accepted)


if __name__ == "__main__":
    unittest.main()
