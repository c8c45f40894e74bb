"""Generic code names no component: it asks for traits, which users' components can declare too."""

import json
import re
import unittest

from source_tree import SOURCES, files_in, module_path
from support import CliTest, OK

GENERIC = ("checkers", "core", "engine", "explorer", "host", "import", "ledgers", "outcomes", "process", "regression", "report",
           "run", "scenario", "sweep", "trace")

# These files write scenarios, so they choose components by name as a user does.
WRITERS = {"explorer/act_traits.hpp", "explorer/deviation.cpp", "explorer/shrinking/named_faults.cpp",
           "scenario/maelstrom_scenario.cpp"}

# These checkers restate the published rule of a component, independently of its code. They find the rule by the name that
# the component's own events give: a behaviour that only withholds messages.
SPECIFICATIONS = {"checkers/consensus/safety_scope.hpp"}
OBSERVERS = ("checkers", "ledgers", "outcomes")

# Texts that equal the name of a component and mean something else.
OTHER_MEANINGS = {
    "scenario/groups/places.cpp pause": "the rest at a random waypoint",
    "bandwidth": "the key of platforms and disks, and the name of a type",
    "checkers/consensus/reliable_broadcast.cpp duplicate": "the kind of a verdict",
    "checkers/delivery/causal_order.cpp causal": "a choice of the option `orders`",
    "checkers/delivery/fifo_order.cpp causal": "a choice of the option `orders`",
    "checkers/delivery/key_order.cpp per_key": "a choice of the option `orders`",
    "checkers/delivery_scope.hpp causal": "a choice of the option `orders`",
    "checkers/delivery_scope.hpp per_key": "a choice of the option `orders`",
    "core/messages/rule_support.hpp causal": "a choice of the key `order`",
    "checkers/delivery/no_duplication.cpp duplicate": "a word of a sentence",
    "checkers/gossip/coverage.cpp truthful": "a word of a sentence",
    "checkers/maelstrom/logs.cpp duplicate": "the kind of a verdict",
    "core/hosting/disk_events.hpp power_failure": "the text of an event that the disk layer emits",
    "core/event.cpp loss": "a reason for a drop",
    "core/event.cpp partition": "a reason for a drop",
    "core/options/recording.cpp replay": "a choice for the failures in a recording",
    "engine/run_parts.cpp fifo": "a queueing discipline",
    "scenario/files/graph_files.cpp loss": "a key of `columns`",
    "report/explanations/space_time_svg.cpp loss": "the style of a lost message",
    "scenario/explore_section.hpp twins": "a search method",
    "explorer/execution/search_scenario.cpp replay": "a key of workloads",
    "host/disk_section.cpp jitter": "a key of disks",
    "ledgers/auction/reporting.cpp auctioneer": "a field of events",
    "checkers/auction/auction_epsilon.cpp bidder": "a word of a sentence",
    "outcomes/auction/auction_ledger.cpp bidder": "a word of a sentence",
    "outcomes/auction/auction.cpp auctioneer": "a key of the results",
    "outcomes/auction/auction.cpp bidder": "a key of the results",
    "outcomes/consensus/consensus_keys.cpp witness": "a key of the results",
    "outcomes/consensus/leader_slots.hpp committed": "the decision on a leader",
    "outcomes/consensus/stake_results.cpp witness": "a key of the results",
    "outcomes/delivery/retry_schedule.cpp adaptive": "a choice of the option `timer`",
    "outcomes/delivery/retry_schedule.cpp jitter": "an option of reliable layers",
    "outcomes/models/conversation_log.cpp conversations": "a key of the results",
    "outcomes/models/models.cpp conversations": "a key of the results",
    "outcomes/outcome_keys.cpp conversations": "a key of the results",
    "outcomes/task_executions.cpp auctioneer": "a key of the results",
    **{f"report/explanations/explanation_faults.cpp {verb}": "a verb of a sentence"
       for verb in ("delay", "omit", "replay", "withhold")},
    "report/record_fields.cpp operations": "a unit of fields",
    "report/explanations/explanation_plain.cpp auctioneer": "a field of events",
    "report/explanations/explanation_plain.cpp bidder": "a field of events",
    "report/explanations/failed_contracts.cpp bidder": "a field of events",
    "run/judge/fault_log.cpp slow": "a word of a sentence",
    "run/trials/seed_range.cpp crash": "a crash of the simulator",
    "run/results/usage/disk_use.cpp disk_stall": "a word in the brackets of a cause",
    "run/results/usage/disk_use.cpp power_failure": "a word in the brackets of a cause",
    "scenario/schema/choices.hpp fifo": "a queueing discipline",
    "import/datasets/arrival_table.cpp partition": "the title of a column",
    "import/graphs/edge_columns.cpp capacity": "the title of a column",
    "import/graphs/edge_columns.cpp delay": "the title of a column",
    "import/graphs/edge_columns.cpp loss": "the title of a column",
    "import/datasets/job_log.cpp partition": "the title of a column",
    "import/recordings/call_columns.cpp completion": "the title of a column",
    "import/recordings/call_spans.cpp completion": "an operation of OpenTelemetry",
    "import/datasets/round_trip_table.cpp delay": "a word in the title of a column",
    "import/tables/sheet_caption.cpp delay": "a word in a caption",
    "import/tables/sheet_matrix.cpp bidder": "the title of a column",
    "import/tables/table.cpp jitter": "a word in the title of a column",
    "import/workflows/workflow_dax.cpp dag": "an XML element",
    "scenario/groups/overlay_section.cpp loss": "a key of `columns`",
    "scenario/workload/section.cpp replay": "a key of workloads",
    "sweep/cluster/sbatch_options.cpp partition": "an option of Slurm",
    "sweep/sensitivity/settings.cpp replay": "a key of workloads",
}

# Files that recognise a sentence, and the reason why no value is available. The importers read users' files, and are exempt.
SENTENCE_READERS = {
    "cli/new/variant_names.cpp": "lines of the C++ source that it renames",
    "explorer/execution/step_watch.cpp": "a stack as Python's faulthandler prints it",
    "outcomes/maelstrom/maelstrom.cpp": "the error of an external program",
    "programs/program.cpp": "a mark in an executable",
    "regression/test_expectations.cpp": "the heading of a stored file",
    "run/trials/unrepeatable_run.cpp": "the obstacle that a child process returns, by a constant that both sides share",
    "scenario/files/file_kind.cpp": "the signature of a file format",
    "scenario/schema/corrections.cpp": "a selection of agents that a user wrote in words",
    "scenario/schema/error_examples.cpp": "the kind of an error, which the installed type Diagnostic does not hold",
    "sweep/cluster/submit.cpp": "an error of Slurm",
    "sweep/design/where.cpp": "the grammar of an option",
    "words/maelstrom/events.hpp": "the error code of an external program",
}
SENTENCE_TEST = re.compile(r'(?:\b(?:r?find|starts_with|ends_with|contains)\(|[!=]= )"[^"\n]*(?:[a-z]{2} | [a-z]{2})[^"\n]*"'
                           r'|\b(?:reason|detail|cause|why|problem)(?:\.|->)r?find\([^\']'
                           # These find the options or the label of a sentence, or another sentence at its end.
                           r'|\b(?:r?find|starts_with|ends_with)\("(?: \(`|`\w+`\))|\b(?:line|text)\.find\(": "\)'
                           r'|\b(?:line|text|detail|cause)\.ends_with\((?:shown|[\w.]*(?:\.text|\.detail))\b'
                           # This copies the sentence of a cause, by which it would later be recognised.
                           r'|= causes?\b[\w.()]*\.text;')


def code_of(file):
    """Without comments, and without the names under which components register."""
    return re.sub(r'//.*|\{\.name = "\w+"', "", file.read_text())


class GenericCodeTest(CliTest):
    def setUp(self):
        super().setUp()
        self.components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)

    def test_generic_folders_name_no_component(self):
        names = {each["name"] for each in self.components if each["kind"] != "outcome"}
        names -= {each["family"] for each in self.components}
        # In a verdict or a result, these words mean the property or the figure, not the checker that is named after it.
        checkers = {each["name"] for each in self.components if each["kind"] == "checker"}
        found = set()
        for file in files_in(*GENERIC):
            path = module_path(file)
            literals = set(re.findall(r'"(\w+)"', code_of(file)))
            if path.startswith(OBSERVERS):
                literals -= checkers
            if path not in WRITERS | SPECIFICATIONS:
                found |= {f"{path} {name}" for name in literals & names if name not in OTHER_MEANINGS}
        self.assertEqual([], sorted(found - set(OTHER_MEANINGS)))

    def test_observers_compare_no_name_of_a_protocol(self):
        """A constant hides a name from the test above, as a family's name does."""
        comparison = r'\.protocol *[!=]= *["k]|\.protocol\.starts_with|options\([^,()]*(?:\([^()]*\))?[^,()]*, *["k]'
        found = [f"{file.name}: {match}" for file in files_in(*OBSERVERS) for match in re.findall(comparison, code_of(file))]
        self.assertEqual([], found)

    def test_no_code_branches_on_a_sentence(self):
        for line in ('if (reason == "no bids")', 'text.find(" busy")', "closed->reason.find(word)", 'text.rfind(" (`")',
                     'text.ends_with("`stop_at`)")', 'line.find(": ")', "line.ends_with(shown)", "detail.ends_with(warning.text)",
                     "report.limit_cause = causes.back().text;"):
            self.assertRegex(line, SENTENCE_TEST)
        paths = {module_path(file) for file in SOURCES.rglob("*.[ch]pp") if SENTENCE_TEST.search(code_of(file))}
        self.assertEqual(sorted(SENTENCE_READERS), sorted(path for path in paths if not path.startswith("import/")))

    def test_built_in_components_declare_their_traits(self):
        required = {"protocol": "reads", "layer": "reads", "checker": "property"}
        self.assertEqual([], [each["name"] for each in self.components
                              if each["kind"] in required and required[each["kind"]] not in each["traits"]])

    def test_conditions_name_keys_that_exist(self):
        def walk(options):
            for option in options:
                yield option
                yield from walk(option.get("options", []))

        scenario_keys = set(re.findall(r"^\| `(\w+)`", self.conclave("explain", "--reference", "scenario").stdout, re.MULTILINE))
        own_keys = {each["name"]: {option["name"] for option in walk(each["options"])}
                    for each in sorted(self.components, key=lambda each: each["kind"] != "outcome")}  # it may share a name
        for each in self.components:
            known = own_keys[each["name"]] | scenario_keys | {"byzantine"}  # the loader gives it to the conditions of promises
            if each["kind"] == "behaviour":
                known = known.union(*(own_keys[other["name"]] for other in self.components if other["kind"] == "protocol"))
            conditions = [option["only_if"] for option in walk(each["options"])] + list(each["traits"].values())
            for key in re.findall(r"`([\w.]+)` (?:is|exceeds) ", " ".join(conditions)):
                first, *rest = key.split(".")
                with self.subTest(each["name"], key=key):
                    self.assertLessEqual(set(rest or [first]), known if first in known else own_keys.get(first, set()) - {first})


if __name__ == "__main__":
    unittest.main()
