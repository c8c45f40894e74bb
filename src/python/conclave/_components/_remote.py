"""Remote objects: each call of a proxy's method is an ask() to the agent that serves the object."""

import functools
from collections.abc import Awaitable
from typing import Any, Callable, NoReturn

from .._declarations._records import message
from .._declarations._types import Json
from .._declarations._values import Malformed, decode, encode, makers
from .._interpreter._warnings import note, remark, violation
from .._loop import _threads
from .._native import native

# The place where the latest exception of this execution was raised, by server, caller and method. It is not on the wire, because a
# fingerprint must not depend on paths and line numbers.
_tracebacks: dict[tuple[int, int, str], str] = {}


class RemoteError(Exception):
    """A remote call has failed outside its method: there is no such object, or a value has not arrived whole."""


def begin_execution() -> None:
    _tracebacks.clear()
    makers.clear()


def _to_wire(record: Any) -> tuple[Any, ...]:
    try:
        return tuple(map(encode, record))
    except (TypeError, RecursionError) as error:
        reason = "a value contains itself" if isinstance(error, RecursionError) else error
        raise TypeError(f"the remote call of {record.method}() cannot be sent: {reason}") from None


def _from_wire(values: tuple[Any, ...]) -> tuple[Any, ...]:
    return tuple(map(decode, values))


@message(name="python_call")
class RemoteCall:
    """A call of a method of the object that the receiver serves under the name `target`.

    A behaviour in Python sees the arguments and results as Python values. `equivocate` and the search alter the texts and numbers
    within them, but not their structure: each value keeps its class, and each dict keeps the keys that are texts.
    """
    target: str
    method: str
    arguments: Json  # a list
    keywords: Json  # a dict
    _labels, _to_wire, _from_wire = ("target", "method"), _to_wire, staticmethod(_from_wire)


@message(name="python_return")
class RemoteResult:
    """The value that a remote method has returned."""
    method: str
    value: Json
    _labels, _to_wire, _from_wire = ("method",), _to_wire, staticmethod(_from_wire)


@message(name="python_raise")
class RemoteFailure:
    """The exception that a remote method has raised."""
    method: str
    error: Json
    _labels, _to_wire, _from_wire = ("method",), _to_wire, staticmethod(_from_wire)


def take_call(agent: Any, caller: int, call: RemoteCall) -> Any:
    """The handler of calls. It returns the answer, or a coroutine for it."""
    if not (isinstance(call.arguments, list) and isinstance(call.keywords, dict)):
        return RemoteFailure(call.method, RemoteError(f"the arguments of {call.method}() are malformed"))

    served = agent._conclave_served
    method = getattr(served[call.target], call.method, None) if call.target in served and call.method[:1] != "_" else None
    if not callable(method):
        lack = f"the {type(served[call.target]).__name__} has no such method" if call.target in served else (
            f"it serves no object named `{call.target}`" if call.target else "it has not called serve()")
        text = f"{type(agent).__name__} got a remote call of {call.method}(), but {lack}"
        # gather() may swallow the exception. An object may be served only later, but a missing method is always a mistake.
        report = note if call.target in served else remark
        report("unknown_remote_method", text)
        return RemoteFailure(call.method, RemoteError(text))

    try:
        result = method(*call.arguments, **call.keywords)
    except Exception as error:
        return _failure(agent.id, caller, call, error)
    return _finish(agent.id, caller, call, result) if isinstance(result, Awaitable) else RemoteResult(call.method, result)


async def _finish(server: int, caller: int, call: RemoteCall, result: Any) -> Any:
    try:
        return RemoteResult(call.method, await result)
    except Exception as error:
        return _failure(server, caller, call, error)


def _failure(server: int, caller: int, call: RemoteCall, error: Exception) -> RemoteFailure:
    """A failed assertion is no answer. It fails the run, whatever the caller would have done with it."""
    if isinstance(error, AssertionError):
        raise error
    import traceback
    _tracebacks[server, caller, call.method] = "".join(traceback.format_tb(getattr(error.__traceback__, "tb_next", None)))

    try:
        encode(error)
    except (TypeError, RecursionError):
        error = RemoteError(f"{type(error).__name__}: {error}")
    return RemoteFailure(call.method, error)


class _RemoteMethod(functools.partial[Any]):
    """It can only be called. As a partial, it is a coroutine function to `inspect` if its function is one."""
    __name__: str

    def _mistake(self) -> str:
        return (f"`{self.__name__}` of a proxy is used as a value, but a proxy forwards only calls: call it if it is a method, or "
                "give the remote object a method that returns it")

    def _refuse(self, *arguments: object) -> NoReturn:
        raise TypeError(self._mistake())

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(name if name.startswith("_") else self._mistake())

    def __repr__(self) -> str:
        return f"<remote method {self.__name__}>"


_OPERATORS = "add sub mul truediv floordiv mod pow and or xor".split()
for _name in (*"bool eq ne lt le gt ge hash str format int float index round neg abs len iter contains getitem setitem".split(),
              "await", *_OPERATORS, *(f"r{each}" for each in _OPERATORS)):
    setattr(_RemoteMethod, f"__{_name}__", _RemoteMethod._refuse)


class Proxy:
    """Represents an object that another agent serves. Its own members are private, so that every method's name is free."""

    def __init__(self, owner: Any, server: int, target: str, timeout: float | None, blocking: bool) -> None:
        self._owner, self._server, self._target, self._timeout, self._blocking = owner, server, target, timeout, blocking

    def __getattr__(self, method: str) -> Callable[..., Any]:
        if method.startswith("_"):
            raise AttributeError(f"a proxy forwards only public methods, found `{method}`")
        owner = self._owner

        def _blocking_call(*arguments: Any, **keywords: Any) -> Any:
            return owner.block_on(self._call(RemoteCall(self._target, method, list(arguments), keywords)))

        async def _awaited_call(*arguments: Any, **keywords: Any) -> Any:
            loop = _threads.running_loop()
            if loop is not owner._conclave_loop:  # the loop of asyncio.run(), in which the agent's futures cannot be awaited
                return await loop.run_in_executor(None, lambda: _blocking_call(*arguments, **keywords))
            return await self._call(RemoteCall(self._target, method, list(arguments), keywords))

        _awaited_call.__qualname__ = method  # for the warning about a missing `await`
        remote = _RemoteMethod(_blocking_call if self._blocking else _awaited_call)
        vars(remote).update(__name__=method, __qualname__=method)
        return remote

    async def _call(self, call: RemoteCall) -> Any:
        try:
            answer = await self._owner.ask(self._server, call, self._timeout)
        except TypeError as error:
            raise violation(str(error)) from None

        if isinstance(answer, RemoteResult) and not isinstance(answer.value, Malformed):
            return answer.value
        if isinstance(answer, RemoteFailure) and isinstance(answer.error, Exception):
            place = _tracebacks.get((self._server, self._owner.id, call.method), "")
            raise answer.error from RemoteError(f"raised on {native.name(self._server)}\n{place}".rstrip())
        raise RemoteError(f"the answer of {native.name(self._server)} to {call.method}() is malformed")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Proxy) and (self._server, self._target) == (other._server, other._target)

    def __hash__(self) -> int:
        """The order of a set of proxies must not depend on addresses."""
        return hash((self._server, self._target))

    def __repr__(self) -> str:
        return f"<proxy of {self._target or 'the object'} on {native.name(self._server)}>"

    def __reduce_ex__(self, protocol: object) -> NoReturn:
        raise TypeError("a proxy belongs to its agent")
