"""Reports where a stand-in has just behaved differently from the real library or kernel."""

from .._interpreter._warnings import remark


def note_difference(text: str) -> None:
    remark("unsimulated_behaviour", f"the simulation differs from a real system here: {text}")
