"""Writes a copy of a source file that holds all of its mutants. The variable CONCLAVE_MUTANT selects one at run time.

    combine_mutants.py CMAKE SOURCE OUTPUT CARD...

Each function body that a card changes becomes `{ if (mutated("NAME")) {changed} else {original} }`. A card that changes anything
else, such as a constructor's initialiser, tests `mutated("NAME")` in its own text and is applied as it is.
"""

import collections
import pathlib
import re
import subprocess
import sys
import tempfile

PROJECT = pathlib.Path(__file__).resolve().parents[2]
IGNORED = re.compile(r"""//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\])*"|(?<!\w)'(?:\\.|[^'\\])+'""", re.S)
BEFORE_BODY = re.compile(r"[^=,\s] ")
SCOPE = re.compile(r"\b(namespace|struct|class|enum|union)\b[^()]*$")


def split_at_bodies(text: str) -> list[str]:
    """Splits a file so that the parts with an odd index are its outermost function bodies.

    In formatted code, a space precedes the brace of a body, and no space precedes that of an initialiser unless it follows `=`."""
    code = IGNORED.sub(lambda match: " " * len(match[0]), text)
    cuts, depth, statement = [0], 0, 0
    for token in re.finditer(r"[{};]", code):
        head, statement = code[statement:token.start()], token.end()
        if depth:
            depth += {"{": 1, "}": -1, ";": 0}[token[0]]
            if not depth:
                cuts.append(token.end())
        elif token[0] == "{" and BEFORE_BODY.search(code[max(0, token.start() - 2):token.start()]) and not SCOPE.search(head):
            depth = 1
            cuts.append(token.start())
    return [text[begin:end] for begin, end in zip(cuts, [*cuts[1:], len(text)])]


def apply_card(cmake: str, card: pathlib.Path, source: pathlib.Path, text: str) -> str:
    with tempfile.TemporaryDirectory() as root:
        copy = root / source.relative_to(PROJECT)
        copy.parent.mkdir(parents=True)
        copy.write_text(text)
        script = PROJECT / "src/packaging/cmake/apply_mutation.cmake"
        if subprocess.run([cmake, f"-DCARD={card}", f"-DROOT={root}", f"-DOUTPUT={copy}", "-P", str(script)]).returncode:
            sys.exit(1)
        return copy.read_text().partition("\n")[2]  # without the heading


def combine(cmake: str, source: pathlib.Path, cards: list[pathlib.Path]) -> str:
    text = source.read_text()
    explicit = [card for card in cards if f'mutated("{card.stem}")' in card.read_text()]
    for card in explicit:
        text = apply_card(cmake, card, source, text)
    parts = split_at_bodies(text)
    branches: dict[int, str] = collections.defaultdict(str)
    for card in (card for card in cards if card not in explicit):
        changed = split_at_bodies(apply_card(cmake, card, source, text))
        if changed[::2] != parts[::2]:
            sys.exit(f'{card}: changes text outside a function body; expected `mutated("{card.stem}") ? changed : original`')
        for index, (body, original) in enumerate(zip(changed, parts)):
            if body != original:
                branches[index] += f'if (static const bool selected = ::mutated("{card.stem}"); selected) {body} else '
    return "".join(f"{{ {branches[index]}{part} }}" if index in branches else part for index, part in enumerate(parts))


def main(cmake: str, source: str, output: str, *cards: str) -> None:
    combined = combine(cmake, pathlib.Path(source).resolve(), [pathlib.Path(card) for card in cards])
    pathlib.Path(output).parent.mkdir(parents=True, exist_ok=True)
    pathlib.Path(output).write_text('#include "unit/runs/mutants/mutated.hpp"\n' + combined)


if __name__ == "__main__":
    main(*sys.argv[1:])
