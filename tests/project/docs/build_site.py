#!/usr/bin/python3
"""build_site.py FOLDER [PROJECT]: builds the manual as a searchable site in FOLDER, with MkDocs. A broken link fails it.

navigation.py gives the order of the pages. A linked text file, such as a scenario, becomes a page too.
"""

import html
import os
import pathlib
import re
import shutil
import sys
import tempfile
import urllib.parse

import mkdocs.commands.build
import mkdocs.config

from navigation import CODE_OR_LINK, linked_files, navigation

CONFIGURATION = pathlib.Path(__file__).resolve().parents[3] / "docs/site/mkdocs.yml"
IMAGES = (".png", ".svg")


def is_listing(file: str | pathlib.Path) -> bool:
    return pathlib.Path(file).suffix not in (".md", *IMAGES)


def for_mkdocs(text: str) -> str:
    """Removes the markers, whose commands are no Markdown, and adapts the places that GitHub reads differently."""
    text = re.sub(r"^<!--.*?-->$", "", text, flags=re.MULTILINE | re.DOTALL)
    text = re.sub(r"^\|.*", lambda row: re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), row[0]), text, flags=re.M)
    text = re.sub(r"^```.*?^```$|^ {2,3}(?=\S)", lambda match: match[0].strip() or "    ", text, flags=re.MULTILINE | re.DOTALL)
    return CODE_OR_LINK.sub(lambda match: match[0] + (".md" if match["path"] and is_listing(match["path"]) else ""), text)


def copy_sources(project: pathlib.Path, folder: pathlib.Path) -> None:
    """Copies every file that the README leads to."""
    files = [project / "README.md"]
    for file in files:
        name = file.relative_to(project)
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        if file.suffix in IMAGES:
            shutil.copy(file, folder / name)
            continue
        text = file.read_text(encoding="utf-8")
        if is_listing(file):
            language = file.suffix[1:].replace("yml", "yaml")
            (folder / f"{name}.md").write_text(f"# {name}\n\n````{language}\n{text}\n````\n", encoding="utf-8")
        else:
            (folder / name).write_text(for_mkdocs(text), encoding="utf-8")
            files += [linked for linked in linked_files(file, text) if linked.is_file() and linked not in files]


def broken_links(site: pathlib.Path) -> list[str]:
    """The links of the built pages that lead to no file or no heading. MkDocs checks only the files."""
    texts = {page: page.read_text(encoding="utf-8") for page in site.rglob("*.html")}
    anchors = {page: set(re.findall(r' id="([^"]+)"', text)) for page, text in texts.items()}
    broken = []
    for page, text in sorted(texts.items()):
        article = text.partition("<article")[2].partition("</article>")[0]
        for link in re.findall(r'<(?:a|img)\b[^>]* (?:href|src)="(?!\w+:)([^"]+)"', article):
            path, _, anchor = urllib.parse.unquote(html.unescape(link)).partition("#")
            target = pathlib.Path(os.path.normpath(page.parent / path)) if path else page
            if not target.is_file() or (anchor and anchor not in anchors.get(target, ())):
                broken.append(f"{page.relative_to(site)}: broken link `{link}`")
    return broken


def main(site: pathlib.Path, project: pathlib.Path = CONFIGURATION.parents[2]) -> str | None:
    if any(site.glob("*")) and not (site / "search").is_dir():
        return f"{site} holds other files than a site, and MkDocs would delete them"
    with tempfile.TemporaryDirectory(prefix="conclave-site-") as sources:
        copy_sources(project, pathlib.Path(sources))
        shutil.copy(CONFIGURATION.with_name("site.css"), sources)
        mkdocs.commands.build.build(mkdocs.config.load_config(str(CONFIGURATION), docs_dir=sources, site_dir=str(site),
                                                              nav=navigation(project)))
    return "\n".join(broken_links(site)) or None


if __name__ == "__main__":
    sys.exit(main(*(pathlib.Path(argument).resolve() for argument in sys.argv[1:])) if sys.argv[1:] else __doc__)
