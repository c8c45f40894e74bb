"""Draws the manual's pictures from the files that its examples write."""

import json
import pathlib
import shutil
import sys

from marked_blocks import PageError

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cli"))
from browser import Browser  # noqa: E402

# The file that the button "SVG" of the figure with a title saves, or else all titles.
SAVE = """(title) => new Promise((done) => {
    const titles = [...document.querySelectorAll("figcaption strong")];
    const figure = titles.find((each) => each.textContent === title)?.closest("figure");
    if (!figure) return done(titles.map((each) => each.textContent));
    URL.createObjectURL = (file) => (file.text().then(done), "#");
    HTMLAnchorElement.prototype.click = () => {};
    figure.querySelector("figcaption button").click();
})"""


def saved_figure(page: pathlib.Path, title: str) -> str:
    with Browser() as browser:
        browser.open(page)
        saved = browser.run(f"({SAVE})({json.dumps(title)})")
    if isinstance(saved, list):
        raise PageError(f"{page.name} has no figure `{title}`; expected one of: {', '.join(saved)}")
    return saved


def draw(folder: pathlib.Path, source: pathlib.Path, title: str | None, image: str) -> None:
    """Writes `image`, which is relative to `folder`."""
    if title is None:
        shutil.copy(source, folder / image)
    else:
        (folder / image).write_text(saved_figure(source, title) + "\n", encoding="utf-8")
