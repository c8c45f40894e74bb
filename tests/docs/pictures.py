"""Draws the manual's pictures from the files that its examples write."""

import base64
import io
import json
import pathlib
import shutil
import sys

from marked_blocks import PageError

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cli"))
from browser import Browser  # noqa: E402

WIDTH_PX, HEIGHT_PX, MARGIN_PX = 1200, 900, 8

# The rectangle of the figure or section with a title, or else all titles.
LOCATE = """(async (title) => {
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
    const titles = [...document.querySelectorAll("figcaption strong, section > h2")];
    const part = titles.find((each) => each.textContent === title)?.closest("figure, section");
    return part ? part.getBoundingClientRect().toJSON() : titles.map((each) => each.textContent);
})"""


def screenshot(page: pathlib.Path, title: str) -> bytes:
    with Browser(WIDTH_PX, HEIGHT_PX) as browser:
        browser.call("Emulation.setScrollbarsHidden", hidden=True)
        browser.open(page)
        box = browser.run(f"{LOCATE}({json.dumps(title)})")
        if isinstance(box, list):
            raise PageError(f"{page.name} has no part `{title}`; expected one of: {', '.join(box)}")
        clip = {"x": box["x"] - MARGIN_PX, "y": box["y"], "scale": 1,
                "width": box["width"] + 2 * MARGIN_PX, "height": box["height"]}
        return base64.b64decode(browser.call("Page.captureScreenshot", captureBeyondViewport=True, clip=clip)["data"])


def draw(folder: pathlib.Path, source: pathlib.Path, part: str | None, image: str) -> None:
    """Writes `image`, which is relative to `folder`."""
    if part is None:
        shutil.copy(source, folder / image)
        return
    from PIL import Image
    Image.open(io.BytesIO(screenshot(source, part))).convert("RGB").quantize().save(folder / image, optimize=True)
