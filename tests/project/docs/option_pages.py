#!/usr/bin/python3
"""option_pages.py PART: prints a page of docs/reference/options/, with each shared section only where it first occurs.

`conclave explain --reference PART` prints a part that stands alone, so it repeats the keys that components share. The manual
can link to them instead.
"""

import collections
import re
import subprocess
import sys

# The page of each part. A shared section is printed on the first page that has it.
PAGES = {"scenario": "scenarios", "any": "faults", "models": "models", "consensus": "consensus", "auction": "auctions",
         "hierarchy": "hierarchies", "delivery": "delivery", "gossip": "gossip", "coded": "coded", "membership": "membership",
         "maelstrom": "programs"}
HEADING_OR_TABLE = re.compile(r"^#{2,3} (?P<heading>.+)$|^(?P<header>\| key \|.*\n.*\n)(?P<rows>(?:\| `.*\n)+)", re.MULTILINE)

Section = collections.namedtuple("Section", "page anchor heading")


def whole_parts() -> dict[str, str]:
    whole = subprocess.run(["conclave", "explain", "--all"], stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    scenario, *families = re.split(r"^# Components of the family `(\w+)`\n\n", whole, flags=re.MULTILINE)
    return {"scenario": scenario[scenario.index("## "):], **dict(zip(families[::2], families[1::2]))}


def listed(words: list[str]) -> str:
    return " and ".join(filter(None, [", ".join(words[:-1]), words[-1]]))


def without_repeats(page: str, text: str, printed: dict[str, Section]) -> str:
    """Replaces the rows that `printed` has by links, and adds the other rows to it."""
    anchors: collections.Counter[str] = collections.Counter()
    section = Section(page, "", "")

    def replacement(match: re.Match[str]) -> str:
        nonlocal section
        if match["heading"]:
            anchor = re.sub(r"[^\w-]", "", match["heading"].lower().replace(" ", "-"))
            section = Section(page, f"{anchor}-{anchors[anchor]}" if anchors[anchor] else anchor, match["heading"])
            anchors[anchor] += 1
            return match[0]
        rows = match["rows"].splitlines(keepends=True)
        homes = collections.defaultdict(list)
        for row in rows:
            homes[printed.setdefault(row, section)].append(row)
        # A link to a single row would be no shorter than the row.
        shared = {home: its_rows for home, its_rows in homes.items() if home != section and len(its_rows) > 1}
        own = [row for row in rows if printed[row] not in shared]
        links = [f"{listed([row.split()[1] for row in its_rows])} as in "
                 f"[`{home.heading}`]({'' if home.page == page else home.page + '.md'}#{home.anchor})"
                 for home, its_rows in shared.items()]
        table = [match["header"] + "".join(own)] if own else []
        return "\n".join(table + ([f"It {'also ' if own else ''}takes {'; '.join(links)}.\n"] if links else []))

    return HEADING_OR_TABLE.sub(replacement, text)


def main(wanted: str) -> str | None:
    parts = whole_parts()
    if set(parts) != set(PAGES) or wanted not in PAGES:
        return f"PAGES must list exactly these parts, and PART must be one of them: {', '.join(parts)}"
    printed: dict[str, Section] = {}
    print({part: without_repeats(page, parts[part], printed) for part, page in PAGES.items()}[wanted])
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
