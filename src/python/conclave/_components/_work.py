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


class WorkUnitReached(BuiltIn, kind="work_unit_reached"):
    """A unit enters a stage, in which it waits for `stage`, such as "a free server". Give its `owner` if that is another agent.

    Set `executes` if this agent computes for the unit until the next stage. The event is optional, and makes the parts of the
    latency more exact (docs/reference/waits.md).
    """
    kind: str
    number: int
    owner: int | None
    stage: str
    executes: bool


class WorkUnitEnded(BuiltIn, kind="work_unit_ended"):
    """A unit is completed, or has `failed`. Give its `owner` if that is another agent."""
    kind: str
    number: int
    owner: int | None
    failed: bool
