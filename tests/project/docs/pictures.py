"""Draws the manual's pictures from the files that its examples write."""

import base64
import json
import pathlib
import shutil
import sys

from marked_blocks import PageError

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "cli"))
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

SCREEN_WIDTH = 1040
# The plots are drawn in the frames after the page is laid out. A scroll bar would make the page narrower than its picture.
END_OF_WORK = """(async () => {
    document.documentElement.style.overflow = "hidden";
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    const work = document.querySelector("[aria-labelledby=work]");
    return work && Math.ceil(work.getBoundingClientRect().bottom) + 8;
})()"""


def saved_figure(page: pathlib.Path, title: str) -> str:
    with Browser() as browser:
        browser.open(page)
        saved = browser.run(f"({SAVE})({json.dumps(title)})")
    if isinstance(saved, list):
        raise PageError(f"{page.name} has no figure `{title}`; expected one of: {', '.join(saved)}")
    return saved


def screenshot(page: pathlib.Path) -> bytes:
    """A PNG image of a run's page, from its top to the end of the section on its work."""
    with Browser(width=SCREEN_WIDTH) as browser:
        browser.open(page)
        height = browser.run(END_OF_WORK)
        if height is None:
            raise PageError(f"{page.name} has no section `Work`; expected the page of a run")
        clip = {"x": 0, "y": 0, "width": SCREEN_WIDTH, "height": height, "scale": 1}
        return base64.b64decode(browser.call("Page.captureScreenshot", captureBeyondViewport=True, clip=clip)["data"])


def draw(folder: pathlib.Path, source: pathlib.Path, title: str | None, image: str) -> None:
    """Writes `image`, which is relative to `folder`."""
    if image.endswith(".png"):
        (folder / image).write_bytes(screenshot(source))
    elif title is None:
        shutil.copy(source, folder / image)
    else:
        (folder / image).write_text(saved_figure(source, title) + "\n", encoding="utf-8")
