#!/usr/bin/python3
"""Prints docs/reference/options/python.md from the docstrings of the package `conclave`.

It reads the source instead of importing it, because the comments of fields, and the methods that the simulator supplies, exist
only there. In a docstring, a line that begins with `name: ` or `- ` is an item of a list, and an indented paragraph is code.
"""

import ast
import functools
import pathlib
import re
import textwrap
from collections.abc import Iterator
from typing import NamedTuple

PACKAGE = pathlib.Path(__file__).resolve().parents[3] / "src/python/conclave"
Function = ast.FunctionDef | ast.AsyncFunctionDef
NAMED_ITEM = re.compile(r"^(\w+(?:, \w+)*): ")


class Definition(NamedTuple):
    file: pathlib.Path
    node: ast.ClassDef | Function


@functools.cache
def tree_of(file: pathlib.Path) -> ast.Module:
    return ast.parse(file.read_text(encoding="utf-8"))


def statements(body: list[ast.stmt]) -> Iterator[ast.stmt]:
    """Includes those that only type checkers see."""
    for node in body:
        if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":
            yield from node.body
        else:
            yield node


def names_in(file: pathlib.Path) -> dict[str, pathlib.Path]:
    """The file from which this one imports each name of the package."""
    files = {}
    for node in statements(tree_of(file).body):
        if isinstance(node, ast.ImportFrom) and node.level > 0 and node.module:
            source = file.parents[node.level - 1] / (node.module.replace(".", "/") + ".py")
            files |= {alias.name: source for alias in node.names if source.is_file()}
    return files


def definitions_in(file: pathlib.Path) -> dict[str, Definition]:
    """The public classes and functions. The last of several overloads is the implementation."""
    return {node.name: Definition(file, node) for node in tree_of(file).body
            if isinstance(node, ast.ClassDef | Function) and not node.name.startswith("_")}


def find(file: pathlib.Path, name: str) -> Definition | None:
    return definitions_in(names_in(file).get(name, file)).get(name)


def with_bases(definition: Definition) -> Iterator[Definition]:
    yield definition
    for base in definition.node.bases if isinstance(definition.node, ast.ClassDef) else []:
        if found := find(definition.file, ast.unparse(base)):
            yield from with_bases(found)


def exported() -> list[Definition]:
    """What `conclave` itself offers, and the base classes from which that inherits."""
    file = PACKAGE / "__init__.py"
    found = filter(None, (find(file, name) for name in names_in(file)))
    return list(dict.fromkeys(each for definition in found for each in with_bases(definition)))


def escaped(text: str) -> str:
    """Protects what Markdown would interpret outside code, and turns the paths of the manual's pages into links."""
    text = re.sub(r"(`[^`]*`)|[*<]|__", lambda match: match[1] or "".join("\\" + each for each in match[0]), text)
    return re.sub(r"\bdocs/([\w/-]+\.md)", r"[\g<0>](../../\1)", text)


def markdown(node: ast.Module | ast.ClassDef | Function) -> Iterator[str]:
    """The blocks of a docstring."""
    for paragraph in re.split(r"\n\n(?=\S)|(?<=:)\n\n(?= )", ast.get_docstring(node) or ""):
        if paragraph.startswith(" "):
            yield f"```python\n{textwrap.dedent(paragraph)}\n```"
            continue

        lines = [NAMED_ITEM.sub(r"- `\1`: ", line) for line in escaped(paragraph).splitlines()]
        first_item = next((number for number, line in enumerate(lines) if line.startswith("- ")), len(lines))
        yield from filter(None, ("\n".join(lines[:first_item]), "\n".join(lines[first_item:])))


def signature(function: Function, owner: str = "") -> str:
    name = owner + function.name
    returned = f" -> {ast.unparse(function.returns)}" if function.returns else ""
    if any(ast.unparse(each).endswith("property") for each in function.decorator_list):
        return name + returned.replace(" ->", ":")

    arguments = re.sub(r"^self(, /)?(, )?", "", ast.unparse(function.args))
    return f"{'async ' if isinstance(function, ast.AsyncFunctionDef) else ''}{name}({arguments}){returned}"


def declaration(file: pathlib.Path, cls: ast.ClassDef) -> str:
    """The head of the class, and its fields with their comments."""
    source = file.read_text(encoding="utf-8").splitlines()
    bases = [text for text in map(ast.unparse, [*cls.bases, *cls.keywords]) if not text.startswith("_")]
    lines = [f"@{ast.unparse(each)}" for each in cls.decorator_list]
    lines.append(f"class {cls.name}({', '.join(bases)}):" if bases else f"class {cls.name}:")

    for node in cls.body:
        if isinstance(node, ast.AnnAssign) and not ast.unparse(node.target).startswith("_"):
            lines += source[node.lineno - 1:node.end_lineno]
    return "\n".join(lines).removesuffix(":")


def section(module: str, definition: Definition) -> Iterator[str]:
    node = definition.node
    is_offered = module != "conclave" or node.name in names_in(PACKAGE / "__init__.py")
    yield f"### {module}.{node.name}" if is_offered else f"### The base class {node.name}"
    yield f"```python\n{declaration(definition.file, node) if isinstance(node, ast.ClassDef) else signature(node)}\n```"
    yield from markdown(node)

    for member in statements(node.body) if isinstance(node, ast.ClassDef) else []:
        if isinstance(member, Function) and not member.name.startswith("_"):
            yield f"**`{signature(member, node.name + '.')}`**"
            yield from markdown(member)


def page() -> str:
    modules = {"conclave": (PACKAGE / "__init__.py", exported())}
    for file in sorted(PACKAGE.glob("[a-z]*.py")):
        modules[f"conclave.{file.stem}"] = file, list(definitions_in(file).values())

    blocks = []
    for module, (file, definitions) in modules.items():
        blocks += [f"## {module}", *markdown(tree_of(file))]
        for definition in definitions:
            blocks += section(module, definition)
    return "\n\n".join(blocks)


if __name__ == "__main__":
    print(page())
