"""Records the operations of clients for the history checkers, in the forms that Maelstrom's workloads have."""

import itertools
import json
import operator
from typing import Any, Callable, Iterable, Sequence

from .._declarations._records import built_in
from ._component import Participant

# A process has one operation at a time. An agent's first process has its id, and the others add multiples of this number.
_PROCESS_STEP = 1_000_000
_NO_RESULT: Any = object()


class Operation:
    """An operation that has begun. Until it ends, it may take effect at any time.

    As a context manager it ends with the block: as unknown() after an exception, and otherwise as ok().

    A checker has to know whether an operation can have taken effect, so end each with one of these methods. One that never ends is
    unknown.

    Operations count as the run's work. ok() completes one, and so does fail() of a compare_and_set() or a transaction(). Any other
    end is a failure.
    """

    def __init__(self, agent: Participant, function: str, asked: object, answer: Callable[[Any], object] | None = None,
                 final: bool = False) -> None:
        self._agent, self._function, self._asked, self._answer = agent, function, _json_field(asked), answer
        self._busy: set[int] = vars(agent).setdefault("_conclave_processes", set())
        self._process = next(each for each in itertools.count(agent.id, _PROCESS_STEP) if each not in self._busy)
        self._busy.add(self._process)
        self._ended = False

        agent.emit(built_in("operation_begun")(process=self._process, function=function, value=self._asked, final=final))

    def ok(self, result: Any = _NO_RESULT) -> None:
        """It has taken effect. An operation that returns something needs its result."""
        if (result is _NO_RESULT) != (self._answer is None):
            raise TypeError(f"the operation `{self._function}` ends with {'ok(result)' if self._answer else 'ok()'}")
        self._end("ok", _json_field(self._answer(result)) if self._answer else self._asked)

    def fail(self) -> None:
        """It has not taken effect, and never will."""
        self._end("fail", self._asked)

    def unknown(self) -> None:
        """The client gives up, as after a timeout."""
        self._end("info", self._asked)

    def __enter__(self) -> "Operation":
        return self

    def __exit__(self, kind: type[BaseException] | None, *error: object) -> None:
        loop = getattr(self._agent, "_conclave_loop", None)
        if self._ended or kind is GeneratorExit or (loop and not loop.can_act()):  # the agent or the run has ended
            return
        if kind:
            self.unknown()
        else:
            self.ok()

    def _end(self, end: str, value: object) -> None:
        if self._ended:
            raise RuntimeError(f"the operation `{self._function}` has ended already")

        self._ended = True
        if end != "info":
            self._busy.remove(self._process)
        self._agent.emit(built_in("operation_ended")(process=self._process, function=self._function, end=end, value=value))


class History:
    """Each method of `conclave.History(agent)` begins an operation of that agent. Keys and values are those of JSON.

    Each checker has its own operations, which are listed here with their results:

    linearizable: read() with the value or None, write() and compare_and_set().
    set_full: add(), and read_set() with the elements.
    counter: add(), and read_counter() with the sum, which is checked if the read is final.
    unique_ids: generate() with the identifier.
    echoes: echo() with the value.
    transactions: transaction() with the steps and the values that were read.
    logs: send() with the offset, and poll() with a dict from logs to pairs of an offset and a message.

    Verdicts call the agent with the id 3 "process 3". Its operations may overlap, and the further ones then appear as the processes
    1000003, 2000003 and so on.

    A final read must follow the recovery from all faults, so set a `heal_at` before it.
    """

    def __init__(self, agent: Participant) -> None:
        self._agent = agent

    def read(self, key: object) -> Operation:
        """For `linearizable`. The result is None for a key that was never written."""
        return Operation(self._agent, "read", [key, None], lambda value: [key, value])

    def write(self, key: object, value: object) -> Operation:
        return Operation(self._agent, "write", [key, value])

    def compare_and_set(self, key: object, expected: object, value: object) -> Operation:
        """It ends with fail() if the key had another value."""
        return Operation(self._agent, "cas", [key, [expected, value]])

    def add(self, value: object) -> Operation:
        """An element for `set_full`, or an integer for `counter`."""
        return Operation(self._agent, "add", value)

    def read_set(self, *, final: bool = False) -> Operation:
        """A `final` read follows the recovery from all faults, and must not be stale."""
        return Operation(self._agent, "read", None, lambda elements: sorted(elements, key=json.dumps), final)

    def read_counter(self, *, final: bool = False) -> Operation:
        return Operation(self._agent, "read", None, operator.index, final)

    def generate(self) -> Operation:
        """For `unique_ids`."""
        return Operation(self._agent, "generate", None, lambda identifier: identifier)

    def echo(self, value: object) -> Operation:
        """For `echoes`."""
        return Operation(self._agent, "echo", value, lambda echoed: echoed)

    def transaction(self, steps: Iterable[Sequence[object]]) -> Operation:
        """For `transactions`. A step is ("r", key, None), ("w", key, value) or ("append", key, value), and the values of a key
        are distinct. The result is the same steps with the values that were read."""
        asked = _steps(steps)
        return Operation(self._agent, "txn", asked, lambda result: _answered_steps(asked, result))

    def send(self, log: str, message: object) -> Operation:
        """For `logs`. The result is the message's offset."""
        return Operation(self._agent, "send", [log, message], lambda offset: [log, message, operator.index(offset)])

    def poll(self) -> Operation:
        """The result is a dict from logs to pairs of an offset and a message. They continue the agent's last poll."""
        return Operation(self._agent, "poll", None, lambda logs: {
            log: [[operator.index(offset), message] for offset, message in messages] for log, messages in logs.items()})


def _steps(given: Iterable[Sequence[object]]) -> list[list[object]]:
    steps = [list(step) for step in given]
    for step in steps:
        if len(step) != 3 or step[0] not in ("r", "w", "append"):
            raise ValueError(f'found the step {step!r}, expected "r", "w" or "append", a key and a value')
    return steps


def _answered_steps(asked: list[list[object]], result: Iterable[Sequence[object]]) -> list[list[object]]:
    """The checker reads only the result, so a step that is missing or altered there would go unchecked."""
    def without_reads(steps: list[list[object]]) -> object:
        return json.loads(json.dumps([step[:2] if step[0] == "r" else step for step in steps]))

    answered = _steps(result)
    if without_reads(answered) != without_reads(asked):
        raise ValueError(f"found the result {answered!r}, expected the steps {asked!r} with the values that were read")
    return answered


def _json_field(value: object) -> dict[str, str]:
    return {"json": json.dumps(value, allow_nan=False, sort_keys=True, separators=(",", ":"))}
