#!/usr/bin/python3
"""Prints the index of scenarios/README.md: the gallery with its titles and verdicts, and the names in each other folder."""

import pathlib

import yaml

SCENARIOS = pathlib.Path(__file__).resolve().parents[3] / "scenarios"
GALLERY = SCENARIOS / "gallery"


def verdicts(folder: pathlib.Path) -> dict[str, str]:
    """The recorded verdict of each file."""
    lines = (folder / "expected.txt").read_text(encoding="utf-8").splitlines()
    return {line.split()[0]: line.split()[1] for line in lines if line and not line.startswith("#")}


print("## gallery\n\n| file | title | verdict |\n|---|---|---|")
for name, verdict in verdicts(GALLERY).items():
    title = yaml.load((GALLERY / name).read_text(encoding="utf-8"), yaml.CBaseLoader)["title"]
    print(f"| [{name}](gallery/{name}) | {title} | {verdict} |")

for folder in sorted({record.parent for record in SCENARIOS.glob("*/expected.txt")} - {GALLERY}):
    print(f"\n## {folder.name}\n")
    print(",\n".join(f"[{name.removesuffix('.yaml')}]({folder.name}/{name})" + ("" if verdict == "pass" else f" ({verdict})")
                     for name, verdict in verdicts(folder).items()))
