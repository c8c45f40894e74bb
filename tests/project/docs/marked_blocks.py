"""Executes the marked blocks of a Markdown page and returns the page with their current output.

A marker is an HTML comment on the line before a block. The blocks of a page run in order, in one folder.

    <!-- file: NAME -->         The next fenced block is written to the file NAME.
    <!-- edit: NAME -->         The next fenced block is a diff (lines with `-`, `+` and context) and is applied to NAME.
    <!-- run -->                The next fenced block is executed by bash. In a `console` block, lines that start with `$ ` are
                                commands and the other lines are their output. Any other block holds only commands.
    <!-- run: OPTION; ... -->   `exit N`: the last command must exit with N (default 0, as for all earlier commands).
                                `show REGEX`: only matching lines of the output are shown. `slow`: see below.
    <!-- not run: REASON -->    The commands of the next block are not executed here. The reason names any test that covers them.
    <!-- generated: COMMAND --> The text up to `<!-- end -->` is the output of COMMAND, which may span several lines.
    <!-- generated slow: ... --> The same, for commands that are too slow for the test suite. They run only on request.
    <!-- picture: FILE -->      The image on the next line is the SVG file FILE, which an earlier block has written.
                                If the image's name ends in `.png`, it is a screenshot of the run's page FILE.
    <!-- picture: FILE; PART --> It is the figure with the title PART, as the HTML page FILE saves it. All are drawn on request.
"""

import dataclasses
import pathlib
import re
import subprocess
from collections.abc import Callable, Mapping

TIME_LIMIT_S = 1800

MARKER = r"^<!-- (?:file|edit|run|generated|picture)\b"
BLOCK = re.compile(
    r"^<!-- generated(?P<slow> slow)?:\s(?P<command>(?:(?!-->).)+)-->\n(?P<text>(?:(?!" + MARKER + r").)*?)^<!-- end -->$"
    r"|^<!-- picture: (?P<source>[^;\n]+?)(?:; (?P<part>[^\n]+?))? -->\n!\[[^\n]+\]\((?P<image>\S+)\)$"
    r"|^<!-- (?P<kind>file|edit|run)(?:: (?P<argument>[^\n]+?))? -->\n```(?P<language>\w*)\n(?P<body>.*?)^```$",
    re.MULTILINE | re.DOTALL)

# Parts of the output that depend on the machine. They are ignored in comparisons.
MACHINE_DEPENDENT = [re.compile(pattern, re.MULTILINE) for pattern in (
    r"(?<=simulated in ).*$",
    r"(?<=SimGrid )\d[\d.]*",
    r"(?<= in )\d+\.\d s(?: \([^)]*\))?",
    r"(?<=[0-9a-f]{32}) +[\d.]+ s$",
    r" +[\d.]+ sec$",
)]

# Gets the file, the title of its part, and the path of the image as the page gives it.
DrawPicture = Callable[[pathlib.Path, str | None, str], None]


class PageError(Exception):
    """A marker is malformed, or a command did not end as the page says."""


def comparable(text: str) -> str:
    """The text without the parts that depend on the machine."""
    for pattern in MACHINE_DEPENDENT:
        text = pattern.sub("", text)
    return text


@dataclasses.dataclass
class Shell:
    """Runs commands one after the other, and keeps the working directory between them."""

    folder: pathlib.Path
    environment: Mapping[str, str]

    def run(self, command: str, code: int = 0, errors: int = subprocess.STDOUT) -> str:
        if entered := re.fullmatch(r"cd (\S+)", command):
            self.folder = (self.folder / entered[1]).resolve(strict=True)
            return ""
        result = subprocess.run(["bash", "-e", "-o", "pipefail", "-c", command], cwd=self.folder, env=self.environment,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors, encoding="utf-8",
                                timeout=TIME_LIMIT_S, check=False)
        if result.returncode != code:
            raise PageError(f"`{command}` exited with {result.returncode}, not {code}:\n{result.stdout}{result.stderr or ''}")
        return result.stdout


@dataclasses.dataclass
class RunOptions:
    code: int = 0
    shown: str = ""
    slow: bool = False

    @classmethod
    def parse(cls, text: str | None) -> "RunOptions":
        options = cls()
        for option in text.split("; ") if text else []:
            name, _, value = option.partition(" ")
            if name == "exit":
                options.code = int(value)
            elif name == "show":
                options.shown = value
            elif option == "slow":
                options.slow = True
            else:
                raise PageError(f"unknown option `{option}`: expected `exit N`, `show REGEX` or `slow`")
        return options


def shown_lines(output: str, pattern: str) -> list[str]:
    """The matching lines. Those of a run's summary keep the indented lines that continue them."""
    lines: list[str] = []
    continues = False
    for line in output.splitlines():
        continuation = bool(re.match(r" {10,}\S", line))
        matches = bool(re.search(pattern, line))
        if matches or (continuation and continues):
            lines.append(line.rstrip())
        if not continuation:
            continues = matches and bool(re.match(r"(  [✔✘!]|  warning:|    (?!work |network )\w+[ :])", line))
    return lines


def run_block(shell: Shell, language: str, body: str, options: RunOptions) -> str:
    """Executes a fenced block and returns its new content."""
    prompt = r"\$ " if language == "console" else ""
    commands = re.findall(rf"^{prompt}((?:.*\\\n)*.+)$", body, re.MULTILINE)
    if not commands:
        raise PageError("the block has no command")
    transcript = ""
    for number, command in enumerate(commands, 1):
        output = shell.run(command, options.code if number == len(commands) else 0)
        lines = shown_lines(output, options.shown)
        transcript += "".join(f"{line}\n" for line in [f"$ {command}", *lines])
    if options.shown and transcript == "".join(f"$ {command}\n" for command in commands):
        raise PageError(f"no line of the output matches `{options.shown}`")
    return transcript if language == "console" else body


def apply_edit(file: pathlib.Path, diff: str) -> None:
    lines = diff.splitlines(keepends=True)
    before = "".join(line[1:] or line for line in lines if not line.startswith("+"))
    after = "".join(line[1:] or line for line in lines if not line.startswith("-"))
    text = file.read_text(encoding="utf-8")
    if text.count(before) != 1:
        raise PageError(f"{file.name} contains this text {text.count(before)} times, not once:\n{before}")
    file.write_text(text.replace(before, after), encoding="utf-8")


def execute_block(block: re.Match[str], shell: Shell, slow: bool, draw: DrawPicture | None) -> str:
    """The block as it should stand in the page. It is returned unchanged if only machine-dependent parts differ."""
    if block["source"]:
        source = (shell.folder / block["source"]).resolve(strict=True)
        if draw:
            draw(source, block["part"], block["image"])
        return block[0]
    if block["command"]:
        if block["slow"] and not slow:
            return block[0]
        part, current = "text", "\n" + shell.run(block["command"].strip(), errors=subprocess.PIPE).strip("\n") + "\n\n"
    elif block["kind"] == "run":
        options = RunOptions.parse(block["argument"])
        if options.slow and not slow:
            return block[0]
        part, current = "body", run_block(shell, block["language"], block["body"], options)
    else:
        if not block["argument"]:
            raise PageError("the marker names no file")
        file = shell.folder / block["argument"]
        if block["kind"] == "edit":
            apply_edit(file, block["body"])
        else:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(block["body"], encoding="utf-8")
        return block[0]
    if comparable(current) == comparable(block[part]):
        return block[0]
    return block.string[block.start():block.start(part)] + current + block.string[block.end(part):block.end()]


def has_markers(page: str) -> bool:
    return re.search(MARKER, page, re.MULTILINE) is not None


def execute_page(page: str, shell: Shell, slow: bool = False, draw: DrawPicture | None = None) -> str:
    """The page with the current output of all its blocks."""
    def line_of(position: int) -> int:
        return page.count("\n", 0, position) + 1

    starts = {block.start() for block in BLOCK.finditer(page)}
    for marker in re.finditer(MARKER, page, re.MULTILINE):
        if marker.start() not in starts:
            raise PageError(f"line {line_of(marker.start())}: expected a fenced block or an image on the next line, "
                            "or `<!-- end -->`")

    def replacement(block: re.Match[str]) -> str:
        try:
            return execute_block(block, shell, slow, draw)
        except (PageError, OSError) as error:
            raise PageError(f"line {line_of(block.start())}: {error}") from error

    return BLOCK.sub(replacement, page)
