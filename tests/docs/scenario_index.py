#!/usr/bin/python3
"""Prints the tables of scenarios/README.md: each shipped scenario with its title and its recorded verdict."""

import pathlib

import yaml

SCENARIOS = pathlib.Path(__file__).resolve().parents[2] / "scenarios"

for record in sorted(SCENARIOS.glob("*/expected.txt"), key=lambda file: (file.parent.name != "gallery", file)):
    folder = record.parent
    print(f"\n## {folder.name}\n\n| file | title | verdict |\n|---|---|---|")
    for line in record.read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            name, verdict = line.split()[:2]
            title = yaml.load((folder / name).read_text(encoding="utf-8"), yaml.CBaseLoader)["title"]
            print(f"| [{name}]({folder.name}/{name}) | {title} | {verdict} |")
