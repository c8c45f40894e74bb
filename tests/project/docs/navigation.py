"""The order of the manual, which the table under the README's heading "Manual" defines.

The README and its numbered rows are the reading path. An index is followed by the pages of its folder, in the order of its links.
The reference has a group for each heading of its index.
"""

import pathlib
import re
from typing import Any

DEVELOPERS, REFERENCE = "Developers", "Reference"  # these rows have their own tabs
CODE_OR_LINK = re.compile(r"^ *```.*?^ *```$|`[^`\n]*`|\]\((?!\w+://)(?P<path>[^)#\s]+)", re.MULTILINE | re.DOTALL)


def linked_files(page: pathlib.Path, text: str) -> list[pathlib.Path]:
    paths = (match["path"] for match in CODE_OR_LINK.finditer(text) if match["path"])
    return list(dict.fromkeys((page.parent / path).resolve() for path in paths))


def parts(project: pathlib.Path) -> dict[str, list[pathlib.Path]]:
    """The pages of each row of the table."""
    readme = project / "README.md"
    table = readme.read_text(encoding="utf-8").partition("\n## Manual\n")[2]
    rows = re.findall(r"^\| (.+?) \| (\[.+) \|$", table, re.MULTILINE)
    return {title: [page for page in linked_files(readme, links) if page.is_file()] for title, links in rows}


def is_on_path(title: str) -> bool:
    return title[0].isdigit()


def reading_path(project: pathlib.Path) -> list[pathlib.Path]:
    return [project / "README.md", *(page for title, pages in parts(project).items() if is_on_path(title) for page in pages)]


def title_of(page: pathlib.Path) -> str:
    """The page's heading, without a prefix that its group in the menu already gives."""
    title = re.sub(r"^# ((Reference|Options|Validation): )?", "", page.read_text(encoding="utf-8").partition("\n")[0])
    return title[:1].upper() + title[1:]


def navigation(project: pathlib.Path) -> list[Any]:
    """The value of `nav` for MkDocs."""
    rows = parts(project)
    listed = {page for pages in rows.values() for page in pages}

    def item(page: pathlib.Path) -> dict[str, Any]:
        return {title_of(page): str(page.relative_to(project))}

    def unlisted(index: pathlib.Path, text: str) -> list[pathlib.Path]:
        return [file for file in linked_files(index, text) if file.suffix == ".md" and file not in listed]

    def with_its_folder(page: pathlib.Path) -> dict[str, Any]:
        folder = page.parent if page.name == "README.md" else page.with_suffix("")
        below = [file for file in unlisted(page, page.read_text(encoding="utf-8")) if folder in file.parents]
        return {title_of(page): [item(each) for each in (page, *below)]} if below else item(page)

    def grouped(index: pathlib.Path, *others: pathlib.Path) -> list[Any]:
        sections = (section.partition("\n") for section in index.read_text(encoding="utf-8").split("\n## ")[1:])
        groups = [{heading: [item(page) for page in unlisted(index, text)]} for heading, _, text in sections]
        return [item(index), *map(item, others), *groups]

    sections = {title: grouped(*pages) if title == REFERENCE else list(map(with_its_folder, pages))
                for title, pages in rows.items()}
    separate = [{title: sections.pop(title)} for title in (REFERENCE, DEVELOPERS) if title in sections]
    path = [{title: pages} for title, pages in sections.items() if is_on_path(title)]
    topics = [{title: pages} for title, pages in sections.items() if not is_on_path(title)]
    return [{"Reading path": ["README.md", *path]}, *([{"Optional topics": topics}] if topics else []), *separate]
