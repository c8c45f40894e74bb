"""The events by which a protocol enters its own units of work in the run's work ledger."""

from .._declarations._records import BuiltIn


class WorkUnitStarted(BuiltIn, kind="work_unit_started"):
    """The agent starts a unit of work, and is its owner. `request` is the number of the workload's request that it serves.

    Its fields and rules are those of C++ (docs/reference/cpp-api.md). A run divides the latency of these units into its parts, and
    names each timer there by its key or its place (docs/reference/waits.md).
    """
    kind: str
    number: int
    request: int


class WorkUnitEnded(BuiltIn, kind="work_unit_ended"):
    """A unit is completed, or has `failed`. Give its `owner` if that is another agent."""
    kind: str
    number: int
    owner: int | None
    failed: bool
