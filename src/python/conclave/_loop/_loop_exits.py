"""Finds the open-ended loop whose end depends on a value that a frame is computing, or in which a frame yields.

A loop is open-ended if it is a `while` loop, or a `for` loop over an endless iterator of itertools.
This module reads the source, because bytecode differs between versions of Python.
"""

import ast
import functools
import io
import itertools
import os
from types import FrameType
from typing import Iterator, NamedTuple

from .._interpreter import _open_files
from .._native import PACKAGE_FOLDER
from ._deadlines import is_standard

CALLERS_MAX = 4  # the most frames between the value and its loop
_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
_LOOPS = (ast.While, ast.For, ast.AsyncFor)
_ASSIGNMENTS = (ast.Assign, ast.AugAssign, ast.AnnAssign, ast.NamedExpr)
_ENDLESS_ITERATORS = ("itertools.count", "count", "itertools.cycle", "cycle")


class Loop(NamedTuple):
    file: str
    line: int
    only_waits: bool  # nothing but the value can end it; for a yield, the loop only tests and yields
    awaits: bool


def deciding_loop(frame: FrameType) -> Loop | None:
    for depth in range(CALLERS_MAX):
        is_in_loop, loop = _loop_at(frame.f_code.co_filename, frame.f_lineno, depth == 0)
        if is_in_loop or not frame.f_back:
            return loop
        frame = frame.f_back
    return None


def yielding_loop(frame: FrameType) -> Loop | None:
    """The loop around a sleep(0). None if each loop around it counts its passes, and so ends without the help of time."""
    for depth in range(CALLERS_MAX):
        loop = _uncounted_loop_at(frame.f_code.co_filename, frame.f_lineno, depth == 0)
        if loop or not frame.f_back or _is_event_loop(frame.f_back.f_code.co_filename):
            return loop
        frame = frame.f_back
    return None


@functools.cache
def _is_event_loop(file: str) -> bool:
    return file.startswith(PACKAGE_FOLDER + os.sep) or (is_standard(file) and f"{os.sep}asyncio{os.sep}" in file)


@functools.lru_cache(maxsize=16)
def _tree(file: str) -> ast.AST:
    try:
        with _open_files.copying(), io.open_code(file) as source:
            return ast.parse(source.read())
    except (OSError, SyntaxError, ValueError):
        return ast.parse("")


@functools.cache
def _loop_at(file: str, line: int, is_direct: bool) -> tuple[bool, Loop | None]:
    """Whether the line is in a loop of its function, and that loop if the line takes part in ending it."""
    if not (around := _loops_around(file, line)):
        return False, None
    if not (loop := _as_while(around[0])):
        return True, None

    tests = _exit_tests(loop)
    deciding = _with_sources(tests, loop)
    if tests and not any(_covers(each, line) for each in deciding):  # without a test, only an exception ends it
        return True, None

    only_waits = is_direct and len(tests) == 1 and _has_one_input(deciding)
    return True, Loop(file, loop.lineno, only_waits, any(isinstance(each, ast.Await) for each in ast.walk(loop)))


@functools.cache
def _uncounted_loop_at(file: str, line: int, is_direct: bool) -> Loop | None:
    for position, each in enumerate(_loops_around(file, line)):
        if not (loop := _as_while(each)):
            continue
        tests = _exit_tests(loop)
        deciding = _with_sources(tests, loop)
        if any(isinstance(node, ast.AugAssign) for node in deciding):
            continue

        tested = {part for test in tests for part in ast.walk(test)}
        works = any(isinstance(node, ast.Call) and node not in tested and not _covers(node, line) for node in ast.walk(loop))
        only_waits = is_direct and position == 0 and deciding == tests and not works
        return Loop(file, loop.lineno, only_waits, any(isinstance(node, ast.Await) for node in ast.walk(loop)))
    return None


def _loops_around(file: str, line: int) -> list[ast.AST]:
    """The loops of the line's function that contain it, innermost first."""
    around = [each for each in ast.walk(_tree(file)) if isinstance(each, (*_FUNCTIONS, *_LOOPS)) and _covers(each, line)]
    return list(itertools.takewhile(lambda each: isinstance(each, _LOOPS), reversed(around)))


def _as_while(loop: ast.AST) -> ast.While | None:
    """None unless it is open-ended. A `for` loop whose tests read its variable counts its passes."""
    if isinstance(loop, ast.While):
        return loop
    if not (isinstance(loop, ast.For) and isinstance(loop.iter, ast.Call) and ast.unparse(loop.iter.func) in _ENDLESS_ITERATORS):
        return None

    same = ast.copy_location(ast.While(ast.Constant(True), loop.body, loop.orelse), loop)
    targets = _variables(loop.target, ast.Store)
    return None if any(_variables(each, ast.Load) & targets for each in _with_sources(_exit_tests(same), same)) else same


def _covers(node: ast.AST, line: int) -> bool:
    return bool(getattr(node, "lineno") <= line <= getattr(node, "end_lineno"))


def _variables(node: ast.AST, use: type) -> set[str]:
    return {ast.unparse(each) for each in ast.walk(node) if isinstance(each, (ast.Name, ast.Attribute)) and type(each.ctx) is use}


def _exit_tests(loop: ast.While) -> list[ast.AST]:
    tests: list[ast.AST] = [] if isinstance(loop.test, ast.Constant) else [loop.test]
    for node in ast.walk(loop):
        if isinstance(node, (ast.If, ast.Assert)):
            leaves = any(isinstance(each, (ast.Break, ast.Return, ast.Raise, ast.Assert)) for each in ast.walk(node))
            if leaves or _variables(node, ast.Store) & _variables(loop.test, ast.Load):
                tests.append(node.test)
    return tests


def _with_sources(tests: list[ast.AST], loop: ast.While) -> list[ast.AST]:
    """Adds the loop's assignments whose values reach the tests."""
    found = list(tests)
    for node in found:
        read = _variables(node, ast.Load)
        found += [each for each in ast.walk(loop)
                  if isinstance(each, _ASSIGNMENTS) and each not in found and _variables(each, ast.Store) & read]
    return found


def _has_one_input(deciding: list[ast.AST]) -> bool:
    """True for arithmetic on constants and the result of a single call."""
    def inputs() -> Iterator[ast.AST]:
        for node in deciding:
            parts = list(ast.walk(node))
            called = {part for each in parts if isinstance(each, ast.Call) for part in ast.walk(each.func)}
            yield from (each for each in parts if each not in called
                        and isinstance(each, (ast.Call, ast.Attribute, ast.Subscript, ast.BoolOp, ast.AugAssign)))
    return len(set(inputs())) == 1
