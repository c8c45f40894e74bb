"""One generator per family. A new protocol joins its family's table; a new family joins FAMILIES."""

from typing import Callable

from draft import Case, Draft
from families import coded
from families import auction, broadcast, bundles, consensus, delivery, gossip, hierarchy, jobs, load, membership, pipeline, tcp
from families import durable, model_auction, models, recordings, teams

FAMILIES: dict[str, Callable[[Draft], Case]] = {
    "consensus": consensus.generate,
    "simplex": lambda draft: consensus.generate(draft, [consensus.SIMPLEX]),
    "mysticeti": lambda draft: consensus.generate(draft, [consensus.MYSTICETI]),
    "broadcast": broadcast.generate,
    "delivery": delivery.generate,
    "durable": durable.generate,
    "auction": auction.generate,
    "model_auction": model_auction.generate,
    "bundles": bundles.generate,
    "hierarchy": hierarchy.generate,
    "jobs": jobs.generate,
    "teams": teams.generate,
    "pipeline": pipeline.generate,
    "gossip": gossip.generate,
    "coded": coded.generate,
    "membership": membership.generate,
    "models": models.generate,
    "load": load.generate,
    "recordings": recordings.generate,
}
OVER_TCP = [FAMILIES[name] for name in
            ("consensus", "broadcast", "delivery", "auction", "bundles", "hierarchy", "pipeline", "gossip", "membership",
             "simplex", "mysticeti")]
FAMILIES["tcp"] = lambda draft: tcp.generate(draft, OVER_TCP)

# Components of `conclave list` that no family generates, and why.
EXCLUDED = {
    "maelstrom": "runs an external program, whose timers are the program's own",
    "maelstrom_client": "talks only to external programs",
    "maelstrom_kv": "serves only external programs",
    "maelstrom_tso": "serves only external programs",
    "python_application": "runs a user's program, whose timers are the program's own",
}


def generate(family: str, seed: int) -> Case:
    return FAMILIES[family](Draft(family, seed))
