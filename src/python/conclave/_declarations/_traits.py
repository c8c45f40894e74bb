"""What a component declares about itself, so that diagnoses and searches treat it like a built-in one."""

from typing import Literal, NamedTuple, Sequence

# In the order of the enumerations in core/traits.hpp.
_CHOICES: dict[str, tuple[str | None, ...]] = {
    "links": ("lossy", "reliable", "timely"),
    "quorum": (None, "majority", "byzantine", "all_but_f", "two_thirds"),
    "votes": ("all_to_all", "through_leader", "to_leader"),
    "role": (None, "deduplication", "reliability", "order", "total_order", "dissemination"),
    "checks": (None, "safety", "durability", "liveness"),
    "covers": (None, "while_honest", "benign_only"),
}


class Traits(NamedTuple):
    """The argument `traits` of the decorators of components. docs/reference/traits.md defines each trait."""
    reads: Sequence[str] | None = None  # None: it may read every shared setting
    applies_if: str = ""
    links: Literal["lossy", "reliable", "timely"] = "lossy"
    links_if: str = ""
    client: bool = False

    quorum: Literal["majority", "byzantine", "all_but_f", "two_thirds"] | None = None
    leader_timeout: str = ""
    leader_timeout_spread: str = ""
    executes_requests: bool = True
    rotates_leader: bool = False
    rounds_per_slot: bool = False
    orders_reads: bool = False
    votes: Literal["all_to_all", "through_leader", "to_leader"] = "all_to_all"
    phases: int = 2
    syncs: int = 4

    role: Literal["deduplication", "reliability", "order", "total_order", "dissemination"] | None = None
    envelope: str = ""
    per_hop: bool = False
    needs_dissemination: bool = False
    receivers: str = ""
    needs_reliability: str = ""

    checks: Literal["safety", "durability", "liveness"] | None = None
    searched: bool = True
    search_options: str = ""

    counts_stake: bool = False
    why_no_stake: str = ""
    every_replica_proposes: bool = False
    serves: str = ""
    idle_when_silent: bool | None = None
    suspects_after: str = ""
    changes_members: bool = False
    change_delay: int = 0
    loses_memory: bool = False
    joins: str = ""
    addresses_groups: bool = False
    per_instance: bool = False
    holds_for: str = ""
    promises: Sequence[str] | None = None  # None: a consensus protocol promises agreement
    timers: Sequence[str] = ()
    intervals: Sequence[str] = ()
    off_if: str = ""
    covers: Literal["while_honest", "benign_only"] | None = None
    why_no_lag: str = ""

    def _check(self) -> None:
        for name, value in self._asdict().items():
            default = self._field_defaults[name]
            if name in _CHOICES:
                if value not in _CHOICES[name]:
                    expected = ", ".join(filter(None, _CHOICES[name]))
                    raise ValueError(f"{name}={value!r}: expected one of {expected}")
            elif name == "reads":
                if value is not None and not (isinstance(value, (list, tuple)) and all(isinstance(each, str) for each in value)):
                    raise TypeError(f'reads={value!r}: expected a list such as ["workload", "overlay"]')
            elif name in ("promises", "timers", "intervals"):
                if value is not default and not (isinstance(value, (list, tuple)) and all(isinstance(each, str) for each in value)):
                    raise TypeError(f"{name}={value!r}: expected a list of names")
            elif name == "idle_when_silent":
                if not isinstance(value, bool | None):
                    raise TypeError(f"{name}={value!r}: expected True or False")
            elif type(value) is not type(default):
                raise TypeError(f"{name}={value!r}: expected {type(default).__name__}")
            elif type(value) is int and not 0 <= value <= 255:
                raise ValueError(f"{name}={value!r}: expected 0 to 255")

    def _with_token_counts(self) -> "Traits":
        """The loader reads a workload's token counts only for a protocol that names them."""
        every_setting = ("workload", "workload.payload", "workload.tokens", "overlay", "crypto", "wall_clock")
        return self._replace(reads=every_setting) if self.reads is None else self

    @property
    def _reads_text(self) -> str:
        return "" if self.reads is None else ", ".join(self.reads) or "nothing"

    @property
    def _promises_text(self) -> str:
        return ", ".join(self.promises or ())

    @property
    def _timers_text(self) -> str:
        return ", ".join(self.timers)

    @property
    def _intervals_text(self) -> str:
        return ", ".join(self.intervals)

    def _position(self, trait: str) -> int:
        return _CHOICES[trait].index(getattr(self, trait))
