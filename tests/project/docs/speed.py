#!/usr/bin/python3
"""Prints the manual's speed figures from tests/performance/bench/record.json, and puts new measurements into that record.

    tests/project/docs/speed.py print peers              one block of a page
    tests/project/docs/speed.py record build             take the rows that are in build/bench.json, and rewrite the pages

Running the benchmark

    make bench                       all rows; every sample goes to build/bench.json
    make bench ROWS=--list           their titles
    make bench ROWS="tcp/ timers"    the rows whose title contains one of these words

Each measurement is a separate process, because SimGrid allows one engine per process. In ROWS, `--repeats N` sets the number of
turns, and `--seconds S` begins no further turn of a row after that time. `make peer` installs libns3-dev, which adds the cases
for ns-3. Tests never assert speed. `make scaling CASES=--help` describes the survey of growth, memory and expensive settings.

Small runs of a sweep share a worker process, because a process for each would spend much of its time in the kernel. To compare
both, repeat a sweep with CONCLAVE_PROCESS_PER_RUN=1 and --force. In the rows sweep/, each run of the hierarchy also forms its
organisation, and spends about 35% of its time on loading, setting up and results.

The baselines

- SimGrid's actors have one actor and mailbox per agent. They use FATPIPE links, no cross-traffic and no TCP window. Bandwidth
  sharing on all links (LV08) is far slower, but more detailed.
- The bare heap is a std::priority_queue that pops deliveries and pushes their successors.
- Bare windows are a loop over receivers in windows as long as the smallest delay, with a sort and a set of voters.

Renewing the record

    make bench ROWS="--seconds 1"

The record keeps the rows that were not measured. It has each row's release and number of turns, and a table shows the releases
only if one is older than the current one. Measure these rows with `--repeats 5` instead: peers/, same_work/, sweep/, the
delivery layers, the traces, the decisions of 1,000 replicas, and the rounds on links that never queue. Give the sweep of small
runs `--repeats 3`.

The benchmark and the record have more rows than the manual shows. Without ROWS, `make bench` also runs
tests/performance/bench/python/compare.py, which compares agents in Python with SimPy and with C++. There SimPy models only a delay:
no link queues, encoding or fingerprint.

Aims and guards

A line of the benchmark's output can have one of two kinds of limit. Neither affects the exit code.

- An aim is a speed or size that we want to reach, such as a report in twice the time of its run. It is `met` or `not met`.
- A guard lies just beyond the recorded value, and says `regressed` if that value becomes worse.

Guards do not depend on the machine's speed. They limit memory, compare two cases of one turn, or count the instructions of a
short run with Valgrind. That count may exceed the recorded one by 5%. It holds for the record's compiler, and excludes the
dynamic loader. Recording only lowers it; to accept a higher count, delete the old one from the record.

Comparing two programs

    make bench ROWS="--beside /usr/bin/conclave --seconds 1"

Both programs run each case at once on one core, so the machine's drift affects both CPU times alike. A case is `slower` if the
median of at least three turns exceeds the other program's time by 5%. Rows that time the event loop become whole commands, so
start-up dominates the smallest. Rows with synthetic protocols or a bare solver are `library only`. A case is `failed` if either
program rejects it, and only that changes the exit code. The row waits/cpp_edit needs a program that is installed with its
library.

Profiling

    valgrind --tool=callgrind build/tests/conclave_bench --measure 'TITLE' 'CASE'

Instruction counts are stable where times are not. Read them with `callgrind_annotate`, or use `perf record` for sampling.
"""

import argparse
import json
import pathlib
import sys

import pages
from speed_record import RECORD, RecordError, Rows, save, take_benchmark
from speed_tables import BLOCKS, block_text

PAGES = ("README.md", "docs/performance.md")


def record(rows: Rows, build: pathlib.Path) -> None:
    program = build / "conclave"
    measured = json.loads((build / "bench.json").read_text(encoding="utf-8")).get("rows")
    if not measured:
        raise RecordError(f"{build / 'bench.json'} has no rows; run `make bench` without --beside")
    take_benchmark(rows, measured)
    save(rows)
    for row in measured:
        print(f"recorded: {row['work']}")
    for page in (pages.PROJECT / name for name in PAGES):
        page.write_text(pages.current_text(page, program), encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    actions = parser.add_subparsers(dest="action", required=True)
    actions.add_parser("print").add_argument("block", choices=BLOCKS)
    recording = actions.add_parser("record")
    recording.add_argument("build", type=pathlib.Path, help="the folder with `conclave` and bench.json")
    arguments = parser.parse_args()
    rows = json.loads(RECORD.read_text(encoding="utf-8"))
    try:
        if arguments.action == "print":
            print(block_text(arguments.block, rows))
        else:
            record(rows, arguments.build.resolve())
    except (RecordError, pages.PageError, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
