"""Changes every option of every component, and requires an effect on the results or a report that there is none.

A new fingerprint is no effect, and neither is a result that only repeats the input.
An option without a condition must have an effect while its component's switches and choices are at their defaults, so an
option of another mode fails until it declares `only_if`. An option with a condition must have an effect in some mode, and
none where it is reported. The options come from `conclave explain --all --json`, and the scenarios from option_scenarios.py.
Set COMPONENTS="pbft raft" to test only those.
"""

import copy
import json
import os
import re
import subprocess
import unittest

from option_scenarios import EMBEDDED, NOT_SHOWN, OF_COMPONENT, OF_FAMILY, VALUES, VICTIMS
from sizes import in_both_sizes, sample
from support import CliTest, OK, clean_environment

BY_TYPE = {
    "true or false": [True, False],
    "integer": [1, 2, 0, 3, 7, 100],
    "duration": ["3ms", "700ms", "10us", "80ms", "5s", "0s"],
    "size": ["100B", "100kB", "1B"],
    "number": [0.3, 3, 40, 0],
    "signed number": [0.5],
    "signed duration": ["3ms"],
    "probability": ["40%", "100%", "0%"],
    "drift": ["90%"],
    "speed": ["50Mf", "8Gf"],
    "price per time": ["36/h"],
    "bandwidth": ["100kbps", "1Mbps"],
    "text": ["other"],
}
# Where a component of such a kind is chosen.
CHOSEN_BY = {"mechanism": ("auctioneer", "mechanism"), "scoring": ("auctioneer", "scoring"), "strategy": ("bidder", "strategy"),
             "criterion": ("auctioneer", "criteria", 1, "of"), "context": ("pbft", "context"),
             "scheduler": ("hierarchy_member", "scheduler")}
# A key of a fault, and those that it replaces.
REPLACES = {"until": ["lasts"], "lasts": ["until"], "at": ["from"], "from": ["at"], "when": ["at"], "after_write": ["at"],
            "after": ["at"]}
# Derived bounds and early ends follow the timers, which would count as an effect of each.
COMMON = {"promised_checks": False, "stop_early": False, "results": {"lists": "long"}}
# Options that may show their effect outside the default mode. `switch_roles` leaves a redesign little to gain, as a note says.
ANY_MODE = {"hierarchy_member.hysteresis"}
RESULTS = ("checks", "metrics", "outcome", "work", "work_timing")
# The results that repeat an option, or that are a hash or a sum of options.
REPEATED_INPUTS = {
    "checks": {"detail", "values"},
    "consensus": {"proposal", "decision", "digest", "name", "option", "value_ns"},
    "auction": {"mechanism", "scoring", "weights", "worths", "requirements", "name"},
    "hierarchy": {"coordination", "complexity", "abilities", "capacity", "remaining", "roles_max", "roles_left", "name"},
    "delivery": {"retry_schedules"},
    "models": {"spending_limit"},
}


def effects(value, repeated=frozenset()):
    """Returns the results without those that repeat the input."""
    if isinstance(value, list):
        return [effects(each, repeated) for each in value]
    if isinstance(value, dict):
        return {key: effects(each, REPEATED_INPUTS.get(key, repeated)) for key, each in value.items() if key not in repeated}
    return value


def is_mode(option):
    return option["type"] == "true or false" or " | " in option["type"] and not option["type"].startswith("list")


def leaves(options, path=(), conditional=False):
    """Each option that has no options inside, with its path and whether it or its section declares a condition."""
    for option in options:
        declared = conditional or bool(option["only_if"])
        if "options" not in option or option["name"] in ("when", "shown", "after"):
            yield (*path, option["name"]), option, declared
        else:
            item = (-1,) if "list of" in option["type"] else ()
            yield from leaves(option["options"], (*path, option["name"], *item), declared)


def dotted(path):
    return ".".join(key for key in path if isinstance(key, str))


def shown_elsewhere(name, path):
    return any(section in path[:-1] and (name, path[0]) != (owner, section) and path[path.index(section) + 1:] != (shown,)
               for section, (owner, shown) in EMBEDDED.items())


def candidates(component, path, option):
    """The default comes last. It is a change only if the scenario states or derives another value."""
    listed = VALUES.get(f"{component['name']}.{dotted(path)}") or VALUES.get(dotted(path)) or VALUES.get(path[-1])
    choices = option["type"].split(" | ") if " | " in option["type"] and is_mode(option) else []
    values = listed or choices or BY_TYPE.get(option["type"], [])
    others = [value for value in values if json.dumps(value).strip('"') != option["default"]]
    return others + [value for value in values if value not in others]


def put(target, path, value):
    """False if the path leads through a list that the scenario does not have, or through a short form."""
    for key, following in zip(path, path[1:]):
        if isinstance(following, int) and not (isinstance(target.get(key), list) and len(target[key]) > max(following, 0)):
            return False
        target = target[key] if isinstance(key, int) else target.setdefault(key, {})
        if not isinstance(target, (dict, list)):
            return False
    target[path[-1]] = value
    return True


def flow_yaml(text):
    """Reads one line of YAML in flow style."""
    def as_json(match):
        return match[0] if re.fullmatch(r'".*"|-?[0-9.]+|true|false', match[0]) else json.dumps(match[0])
    return json.loads(re.sub(r'"[^"]*"|[^\s,:{}\[\]]+', as_json, text))


def example_options(component, scenario):
    """The options in a behaviour's example, for the first agents of the scenario and from its start."""
    name = next(each["group"] for each in scenario["agents"] if each["group"] in VICTIMS)
    text = re.sub(r"\b(replica|bidder|member|peer|n)\[", name + "[", component["example"] or "- {}")
    times = {"at": "20ms", "from": "20ms", "until": "1s"}
    left_out = ["probability", *(option["name"] for option in component["options"] if is_mode(option))]
    example = flow_yaml(text.removeprefix("- "))
    options = {key: times.get(key, value) for key, value in example.items() if key not in left_out}
    return {**options, "agents": f"{name}[0..2]"}


def placed(component, scenario):
    """A copy of the scenario that uses the component, and the path of the component's options in it."""
    scenario, kind, name = copy.deepcopy(scenario), component["kind"], component["name"]
    if kind == "checker":
        scenario["checks"] = [{name: next((check[name] for check in scenario.get("checks", []) if name in check), {})}]
        return scenario, ("checks", 0, name)
    if kind in ("behaviour", "link"):
        if all(fault.get(kind) != name for fault in scenario["faults"]):
            scenario["faults"].append({**(example_options(component, scenario) if kind == "behaviour" else {}), kind: name})
        return scenario, ("faults", [fault.get(kind) for fault in scenario["faults"]].index(name))
    host, *path = CHOSEN_BY.get(kind, (name,))
    position = next((at for at, each in enumerate(scenario["agents"]) if host in each["stack"]), None)
    if position is None:
        return None
    path = ("agents", position, host, *path)
    if kind in CHOSEN_BY and not isinstance(at_path(scenario, path), dict):
        put(scenario, path, {name: {}})
    return scenario, (*path, name) if kind in CHOSEN_BY else path


def at_path(target, path):
    for key in path:
        target = target[key] if isinstance(target, list) else target.get(key) if isinstance(target, dict) else None
    return target


def in_default_mode(component, options):
    return all(json.dumps(options[option["name"]]).strip('"') == option["default"]
               for option in component["options"] if is_mode(option) and option["name"] in (options or {}))


class EveryOptionTest(CliTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.known = {}
        self.runner = subprocess.Popen([os.environ["RUN_EACH"]], cwd=self.folder, env=clean_environment(), text=True,
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.addCleanup(self.runner.communicate)

    def components(self):
        return json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)

    def simulate(self, scenario):
        """The results and the notes, or None if the scenario is rejected."""
        text = json.dumps({**COMMON, **scenario})
        if text not in self.known:
            print(text, file=self.runner.stdin, flush=True)
            result = json.loads(self.runner.stdout.readline())
            self.assertRegex(result.get("error", "text: error:"), "^text.* error:", text)  # a crash is no rejection
            self.known[text] = None if "error" in result else (effects({key: result[key] for key in RESULTS}), result["notes"])
        return self.known[text]

    def problem_of(self, component, path, option, conditional, places):
        """Empty if the option has an effect in some scenario, and is reported only where it has none."""
        places = [(scenario, root) for scenario, root in places
                  if conditional or in_default_mode(component, at_path(scenario, root))]
        reported, first = set(), {}
        for value in candidates(component, path, option):
            for position, (scenario, root) in enumerate(places):
                changed = copy.deepcopy(scenario)
                if position in reported or not put(changed, (*root, *path), value):
                    continue
                replaced = [at_path(changed, root).pop(key, None) for key in REPLACES.get(dotted(path), [])]
                if not (after := self.simulate(changed)):
                    continue
                # If the scenario needs the option, or another key has gone, two values are compared with each other.
                before = first.setdefault(position, not any(replaced) and self.simulate(scenario) or after)
                if any(f".{dotted(path)}` has no effect" in note for note in after[1]):
                    reported.add(position)
                    if after[0] != before[0]:
                        return f"is reported as unused, but {value} changes scenario {position}"
                elif after[0] != before[0]:
                    return ""
        return "has no effect in any scenario: declare its mode with only_if, or add a scenario or a value that shows it"

    @in_both_sizes
    def test_every_option_has_an_effect_or_is_reported(self):
        wanted = os.environ.get("COMPONENTS", "").split()
        problems, paths = {}, set()
        for position, component in enumerate(self.components()):
            name = component["name"]
            scenarios = OF_COMPONENT.get(f"{component['kind']} {name}") or OF_COMPONENT.get(name)
            places = None
            options = list(leaves(component["options"]))
            paths.update(f"{name}.{dotted(path)}" for path, _, _ in options)
            for path, option, conditional in options if wanted else sample(options, 10, position):
                whole = f"{name}.{dotted(path)}"
                if wanted and name not in wanted or whole in NOT_SHOWN or shown_elsewhere(name, path):
                    continue
                places = places or [place for each in scenarios or OF_FAMILY[component["family"]]
                                    if (place := placed(component, each))]
                if problem := self.problem_of(component, path, option, conditional or whole in ANY_MODE, places):
                    problems[whole] = problem
        self.assertEqual([], [f"{option} {problem}" for option, problem in problems.items()])
        self.assertEqual(set(), set(NOT_SHOWN) - paths)


if __name__ == "__main__":
    unittest.main()
