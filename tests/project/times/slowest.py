"""Prints the slowest build steps and tests of a build folder, and the tests whose time in seconds.txt is out of date.
With --record, it writes the tests' times to that file.

    slowest.py BUILD [--record]
"""

import pathlib
import sys
from xml.etree import ElementTree

SHOWN = 12
RECORDED_FROM_SECONDS = 5
# Machines and their load differ by less than this factor.
STALE_FACTOR = 3
RECORD = pathlib.Path(__file__).with_name("seconds.txt")
HEADER = "# Seconds that each test took on two cores, if at least 5. `make test-times` rewrites this file.\n"


def build_steps(build: pathlib.Path) -> dict[str, float]:
    """Ninja's log has a line of start, end, modification time and output for each step."""
    rows = (line.split("\t") for line in (build / ".ninja_log").read_text().splitlines()[1:])
    return {row[3].rpartition("/")[2]: (int(row[1]) - int(row[0])) / 1000 for row in rows}


def tests(build: pathlib.Path) -> dict[str, float]:
    """Each target of the Makefile leaves a report, and the latest time of a test counts.

    ctest's own record of costs would not do, because a run drops the other tests whose names have spaces.
    """
    reports = sorted((build / "Testing").glob("*.xml"), key=lambda report: report.stat().st_mtime)
    return {case.attrib["name"]: float(case.attrib["time"])
            for report in reports for case in ElementTree.parse(report).iter("testcase")}


def slowest(times: dict[str, float]) -> list[tuple[str, float]]:
    return sorted(times.items(), key=lambda item: -item[1])


def out_of_date(times: dict[str, float], record: str) -> list[str]:
    """A line for each test that took far longer than recorded. A test without a record is expected to be too short for one."""
    recorded = {name: int(seconds) for seconds, name in (line.split(" ", 1) for line in record.splitlines() if line[:1].isdigit())}
    return [f"{seconds:7.1f} s  {name} ({f'recorded: {recorded[name]} s' if name in recorded else 'not recorded'})"
            for name, seconds in slowest(times) if seconds > STALE_FACTOR * recorded.get(name, RECORDED_FROM_SECONDS)]


def main(build: pathlib.Path, record: bool) -> None:
    if record:
        lines = [f"{round(seconds)} {name}\n" for name, seconds in slowest(tests(build)) if seconds >= RECORDED_FROM_SECONDS]
        RECORD.write_text(HEADER + "".join(lines))
        return
    for title, times in (("build steps", build_steps(build)), ("tests", tests(build))):
        print(f"\nslowest {title} ({len(times)} took {sum(times.values()):.0f} s in total):")
        for name, seconds in slowest(times)[:SHOWN]:
            print(f"{seconds:7.1f} s  {name}")
    if stale := out_of_date(tests(build), RECORD.read_text()):
        print("\ntests whose time in tests/project/times/seconds.txt is missing or far too low (`make test-times` records them):")
        print(*stale, sep="\n")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), "--record" in sys.argv[2:])
