"""The phrases of the short summary, as patterns in which `<path>` stands for one of the audit's figures.

`<>` is a number that the trace does not determine, such as an option or a property of the platform. Each needs its reason here.
"""

import decimal
import re

from .recorded_run import UNITS_NS, Between

SCALES = {**UNITS_NS, "h": 3600e9, "/s": 1, "/h": 1 / 3600, "%": 0.01, "B": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9, None: 1}
NUMBER = rf"(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)(?: ?({'|'.join(filter(None, SCALES))})(?!\w))?"

# These are compared with the ledger's results, which recomputed_test.py recounts from the trace.
WORK = ("^<completed> of <offered>", "<failed> failed", "<open> (?:open|lost)", "<cancelled> cancelled", "<expired> expired",
        "<refused> refused", "<rate> +<latency_ns.mean> +<latency_ns.p50> +<latency_ns.p99> +<latency_ns.max>",
        r"first completion <later_gap_ns> \(at <later_gap_from_ns>", r"<longest_gap_ns> \(at <longest_gap_from_ns>",
        "<excused> excused", "<left_out.byzantine> from Byzantine", "<left_out.down> whose", "<left_out.in_flight> in flight",
        "completions from <from_ns> to <until_ns>",
        "measured? from <>", "<> requests? never offered")  # restate the scenario
# The trace does not say when a timer was set, so waits_test.py tests the parts. Their sum is the ledger's mean latency.
WAITS = ("known for only <waits.units> of", "mean <latency_ns.mean>: [^·]*", "slowest 5%: [^·]*")
PHRASES = {
    "consensus": (
        "<rounds_decided> of <rounds_total> slots? decided", "<rounds_decided> slots? decided",
        "(?:reached view|leader had term) <highest_view>",
        "<proposals_offered> proposals?: <proposals_decided> decided, <proposals_refused> refused", r"refused \w+: [^·]*",
        "<_conflicts> slots? with conflicting decisions",
        *(rf"<leader_slots.{how}.total> {how}(?: \(<leader_slots.{how}.direct> directly, <leader_slots.{how}.indirect> indirectly)?"
          for how in ("committed", "skipped")),
        "slot latency <> median, <> worst",  # recounted by recomputed_test.py
        "first leader elected at <>",  # recounted by summary_test.py
        "up to <_client_wait> in the client", "read latency <_read_latency> median", "write latency <_write_latency> median",
        "[^·]* are (?:faulty|Byzantine), and [^·]*", "refused: [^·]*"),  # restate the scenario
    "auction": (
        "paid <paid>, welfare <welfare>", "<shortfall> below the optimum, <optimum>", "<_of_bound> of (?:its|the) ",
        "(?:upper bound|optimum) is <optimum>",
        "<missed> feasible tasks? not done", "<bids_late> late bids?", "<cut_off> auctions? cut off",
        "<phantoms> results? rejected or", "makespan <waste.makespan_ns>, lower bound <waste.makespan_lower_bound_ns>",
        "<waste.accusations> accusations?", "<waste.fallback_awards> awards? to the", "<waste.repeated_executions> repeated",
        r"<waste.unpaid_executions> unpaid executions?(?: \(<waste.unpaid_ns>\))?"),
    "hierarchy": (
        "(?:of|for) <structure.members> members?, span <structure.span>, <structure.levels> levels?",
        "<deadlines.met> of <deadlines.jobs> deadlines? met",
        r"job took <_first.measured.makespan_ns> after the tree was built \(<_first.predicted.makespan> predicted",
        "job took <_ratio> times its minimum of <_bound>",
        "managers moved <> scheduled tasks?",  # recounted by stated_schedules_test.py
        r"<jobs_stopped_by_failure> of <_offered> jobs? \(<_abandoned_share>\) stopped at a failure",
        "<role_changes> role changes?",
        "nobody can hold the role [^·]*",  # restates the scenario
        "<reorganisations> reorganisations?", r"<waste.accusations> accusations?(?: \(<waste.false_accusations> false\))?",
        r"<waste.repeated_executions> repeated executions?(?: \(<_repeated_ns>\))?",
        r"<_stopped> executions? for stopped jobs \(<_stopped_ns>\)", "<_unplaced> members? outside the tree",
        "<waste.fallbacks> fallback executions?", "<_created.created> tasks? created", "<_created.review> reviews?",
        "<_attempts.failed> failed attempts?", "<_attempts.rejected> rejections?", "<_attempts.limit> tasks? stopped by",
        "<_preemptions> preemptions?"),
    "delivery": ("<duplicates> duplicate deliver", "<retransmissions> retransmissions?", "<given_up> given up",
                 "of which <given_up_but_delivered> arrived", "<_lost> lost and <_repeated> repeated by restarts"),
    "bundles": ("<taken> of <tasks> tasks? taken by <agents> agents?", "after <rounds> rounds?, <_agreed_ns>", "<done> done",
                "<reallocated> allocated again", "<repeated_executions> executed again", "<taken_twice> taken twice",
                "value of completed tasks <>",  # the scores follow from the routes
                "<> below the optimum", "<> below"),  # needs a search over all routes, which cbba_test.py does
    "gossip": ("coverage <coverage>", "hops <hops.mean> mean, <hops.most> at most", "<duplicates_per_receipt> duplicates per",
               "receipts after <latency_ns.mean> mean, <latency_ns.p99> p99",
               *(rf"{share}%: (?:<_time_to_{share}>(?: \(<_reached_{share}> of <messages>\))?|never)"
                 for share in (50, 90, 99, 100))),
    "coded": ("<complete> of <broadcasts> coded", "<byzantine_broadcasts> more by", "<rejections> rejections?",
              "<repair.requests> repair requests? completed <repair.deliveries> deliver\\w+ with <repair.bytes>",
              "upload per member: <upload_bytes.mean> mean, <upload_bytes.max> by",
              *(rf"{share}%: (?:<_time_to_{share}>(?: \(<_reached_{share}>\))?|never)" for share in (50, 67, 90, 100))),
    "membership": ("<detected> of <failures> failures?", "first suspicion <first_suspicion_ns.median>",
                   "first declaration <first_declaration_ns.median>", "all informed <all_informed_ns.median>",
                   "<false_suspicions> false suspicions?", "<false_deaths> false deaths?", "rejoin <_rejoin>",
                   "<messages_per_member_period> messages and <bytes_per_member_period> per member"),
    "maelstrom": ("<ok> ok, <fail> fail, <info> info", "<between_servers_per_operation> messages between servers"),
    "models": ("<calls.replied> of <calls.sent> calls?", "<calls.failed> refused", "<calls.timed_out> timed out",
               "<calls.open> open",
               "<calls.cancelled> cancelled", "cost <_cost>", "<_abandoned> for abandoned", "of at most <>",  # an option
               "cost per task: [^·]*", "accuracy <>[^·]*", "single agent <>"),  # the trace has no task's owner or right answer
    "voting": ("<decided> of <polls> polls?", "<unanimous> unanimous, <> of them wrong",  # likewise
               "agreed on <agreed_by_replicas> results?, <> of them wrong"),
    "network": ("<sent> messages? sent", "<duplicated> duplicates?", "<delivered> delivered", "<dropped> dropped",
                "<to_crashed> unread after a crash", "<in_flight> in flight", "· <bytes>(?= ·|$)",
                "mean queueing delay [^·]*", "<> utilised"),  # the trace has no queues
}
# Rows that restate the scenario, or measure what is no event.
WITHOUT_EVENTS = ("faults", "placement", "time", "fingerprint", "results", "overlay", "movement", "tcp", "disk", "energy")


def look_up(found, path):
    if path == "_of_bound":
        gap = found["gap"]
        return Between(1 - gap[1], 1 - gap[0]) if isinstance(gap, Between) else 1 - gap
    for key in path.split("."):
        found = found.get(key) if isinstance(found, dict) else None
    return found


def work_figures(kind, results, after_warm_up):
    timing = results["over_time" if after_warm_up else "work_timing"][kind]
    return {**results["work_timing"][kind], **timing, **results["work"][kind],
            "rate": timing["done_per_s" if after_warm_up else "completed_per_s"]}


def read_row(name, text, phrases, found):
    for phrase in phrases:
        if match := re.search(re.sub("<.*?>", lambda _: NUMBER, phrase), text):
            for path, number, unit in zip(re.findall("<(.*?)>", phrase), match.groups()[::2], match.groups()[1::2]):
                if path and number:
                    rounding = 0.501 * 10 ** decimal.Decimal(number).as_tuple().exponent
                    yield f"console.{name}.{path}", look_up(found, path), float(number) * SCALES[unit], rounding * SCALES[unit]
            text = text[:match.start()] + text[match.end():]
    for item in text.split("·"):
        if re.search(r"(?<![\w\[.-])\d", item):  # but not in the name of an agent or a host
            yield f"console.{name}", "a phrase in figure_audit/console.py", item.strip(), 0


def figures(summary, found, results):
    """Yields the path, the recomputed value, the printed value and the rounding error of each figure."""
    for name, lines in re.findall(r"^    (\w[\w ]*?)  +(\S.*(?:\n {8,}\S.*)*)", summary, re.MULTILINE):
        text, kind = re.sub(r"\n +", " · ", lines), name.replace(" ", "_")
        if kind in results["work"]:
            yield from read_row("work", text, WORK, work_figures(kind, results, bool(re.search(r"from \d", text))))
        elif name == "waits":
            named = re.match(r"([a-z ]+),\s+mean", lines)
            work = named[1].replace(" ", "_") if named else next(iter(results["work_timing"]))
            timing = results["work_timing"][work]
            if "from_ns" in (timing["waits"] or {}):  # The row leaves out the warm-up.
                timing = {**timing, "latency_ns": results["over_time"][work]["latency_ns"]}
            yield from read_row(name, re.sub(r"\n +(?!slowest|the loop)", " ", lines).replace("\n", " · "), WAITS, timing)
        elif instance := results.get("instances", {}).get(name):
            own = {key: value for family in found["instances"][name].values() for key, value in family.items()}
            own["work"] = {each: work_figures(each, instance, False) for each in instance["work"]}
            phrases = [f"<work.{each}.completed> of <work.{each}.offered> {each.replace('_', ' ')}"
                       f"(?:, median <work.{each}.latency_ns.p50>)?" for each in instance["work"]]
            yield from read_row("instance", text, phrases + [each for key in instance["outcome"] for each in PHRASES[key]], own)
        elif name not in WITHOUT_EVENTS:
            yield from read_row(name, text, PHRASES.get(name, ()), found.get(name))
