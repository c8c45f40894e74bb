"""The consensus protocols that serve clients, as the program lists them. Tests select them by trait or option, never by name."""

import json
import subprocess

from support import PROGRAM

_LISTED = json.loads(subprocess.run([PROGRAM, "explain", "consensus", "--json"], capture_output=True, check=True).stdout)
_COMPONENTS = {each["name"]: each for each in _LISTED if each["kind"] == "protocol" and "quorum" in each["traits"]}


def with_trait(trait):
    return tuple(name for name, each in _COMPONENTS.items() if trait in each["traits"])


def with_option(option):
    return tuple(name for name, each in _COMPONENTS.items() if any(own["name"] == option for own in each["options"]))


PROTOCOLS = tuple(_COMPONENTS)
BYZANTINE = tuple(name for name, each in _COMPONENTS.items() if "n / 2" not in each["traits"]["quorum"])
STAKED = with_trait("stake")
ROTATING = with_trait("leaders")
ONE_PROPOSER = tuple(name for name in PROTOCOLS if name not in with_trait("proposers"))
ROTATING_PROPOSER = tuple(name for name in ROTATING if name in ONE_PROPOSER)
assert len(PROTOCOLS) > len(BYZANTINE) > len(ROTATING) > len(ROTATING_PROPOSER) > 0 and STAKED


def for_each(protocols, **values):
    """A table of expected values, which must have an entry for each of the protocols."""
    assert set(values) == set(protocols), f"expected values for {sorted(protocols)}, found {sorted(values)}"
    return values
