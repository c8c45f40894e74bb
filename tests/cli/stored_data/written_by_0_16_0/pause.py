"""A protocol whose run depends on a file's content, on the absence of another file, and on a variable."""

import os
import pathlib

import conclave


@conclave.protocol("pause")
class Pause(conclave.Agent):
    """waits once"""

    def on_start(self) -> None:
        folder = pathlib.Path(__file__).parent
        seconds = float((folder / "seconds.txt").read_text())
        if not (folder / "skip.txt").exists() and "SKIP_PAUSE" not in os.environ:
            self.set_timer("over", seconds)

    def on_timer(self, name: str) -> None:
        pass
