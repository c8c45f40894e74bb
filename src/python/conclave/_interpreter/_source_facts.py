"""Facts about the user's source, for warnings that must be certain that some code can never work."""

import functools
import types
from typing import Any, NamedTuple

from ._imports import finder

_EMITTERS = ("emit", "emit_held")


class Facts(NamedTuple):
    words: frozenset[str]  # the names and attributes that it reads, and its strings
    emitted: frozenset[str | None]  # the names of the functions whose results it emits; None stands for any other expression
    foreign: frozenset[str]  # the attributes that it takes from anything but `self`
    assigned: frozenset[str]  # the names and attributes that it assigns, also with setattr()
    failing: frozenset[tuple[str, int]]  # the name and first line of each function that fails a check whenever it is called


def facts() -> Facts:
    """The facts about all modules of the user."""
    return _facts_of(tuple(spec.loader for spec in finder.known.values()))


def is_assigned(name: str) -> bool:
    """Most runs need no facts, so the source is parsed only if it contains the name."""
    loaders: list[Any] = [spec.loader for spec in finder.known.values()]
    return any(name.encode() in loader.source for loader in loaders) and name in facts().assigned


@functools.cache
def _facts_of(loaders: tuple[Any, ...]) -> Facts:
    import ast

    def last_name(node: ast.AST) -> str | None:
        return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else None

    nodes = [node for loader in loaders for node in ast.walk(ast.parse(loader.source))]
    read = [node for node in nodes if isinstance(node, (ast.Name, ast.Attribute)) and isinstance(node.ctx, ast.Load)]
    words = {last_name(node) or "" for node in read}
    words |= {node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)}

    calls = [node for node in nodes if isinstance(node, ast.Call) and last_name(node.func) in _EMITTERS]
    emitted = {last_name(each.func) if isinstance(each, ast.Call) else None for call in calls for each in call.args}
    if sum(last_name(node) in _EMITTERS for node in read) > len(calls):  # the method itself is passed on
        emitted.add(None)

    foreign = {node.attr for node in nodes if isinstance(node, ast.Attribute) and last_name(node.value) != "self"}
    assigned = {last_name(node) or "" for node in nodes if isinstance(getattr(node, "ctx", None), ast.Store)}
    assigned |= {str(each.value) for node in nodes if isinstance(node, ast.Call) and last_name(node.func) == "setattr"
                 for each in node.args[1:2] if isinstance(each, ast.Constant)}
    failing = {(node.name, min(each.lineno for each in (node, *node.decorator_list)))
               for node in nodes if isinstance(node, ast.FunctionDef) and _reaches_failure(node.body)}
    return Facts(frozenset(words), frozenset(emitted), frozenset(foreign), frozenset(assigned), frozenset(failing))


def _reaches_failure(statements: list[Any]) -> bool:
    """True if `require(False, ...)`, `assert False` or `raise` is one of the statements, and no `return` precedes it."""
    import ast

    for statement in statements:
        condition = statement.test if isinstance(statement, ast.Assert) else None
        call = statement.value if isinstance(statement, ast.Expr) else None
        if isinstance(call, ast.Call) and getattr(call.func, "attr", "") == "require" and call.args:
            condition = call.args[0]
        if isinstance(statement, ast.Raise) or (isinstance(condition, ast.Constant) and not condition.value):
            return True
        if any(isinstance(node, ast.Return) for node in ast.walk(statement)):
            break
    return False


def always_fails(function: object) -> bool:
    code = getattr(function, "__code__", None)
    return code is not None and (code.co_name, code.co_firstlineno) in facts().failing


def own_methods(cls: type) -> list[types.FunctionType]:
    """The methods that this package does not define."""
    return [member for base in cls.__mro__ if not is_of_package(base)
            for member in vars(base).values() if isinstance(member, types.FunctionType)]


def is_of_package(thing: object) -> bool:
    return str(getattr(thing, "__module__", "")).partition(".")[0] == __name__.partition(".")[0]


def words_of_class(cls: type) -> set[str]:
    """The names and strings in its methods, and in the functions of their modules that those call."""
    words: set[str] = set()
    left = own_methods(cls)
    while left:
        function = left.pop()
        fresh = words_of_code(function.__code__) - words
        words |= fresh
        left += [each for each in map(function.__globals__.get, fresh)
                 if isinstance(each, types.FunctionType) and not is_of_package(each)]
    return words


def words_of_code(code: types.CodeType) -> set[str]:
    constants = [each for value in code.co_consts for each in (value if isinstance(value, (tuple, frozenset)) else [value])]
    inner = (words_of_code(each) for each in constants if isinstance(each, types.CodeType))
    return {*code.co_names, *(each for each in constants if isinstance(each, str))}.union(*inner)


@functools.lru_cache(maxsize=1024)
def has_assertion(code: types.CodeType) -> bool:
    import dis
    return any(each.opname == "LOAD_ASSERTION_ERROR" or "AssertionError" in each.argrepr for each in dis.get_instructions(code))
