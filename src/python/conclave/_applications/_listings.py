"""The entries of the user's real folders, with their roles. A folder is listed once for each scenario that is loaded."""

import enum
import functools
import os

from .._interpreter._open_files import TEMPORARY_PREFIX
from .._native import native


class Role(enum.IntEnum):
    """EntryRole in scenario/files/folder_entries.hpp."""
    INPUT = 0
    HIDDEN = 1
    IGNORED = 2
    OUTPUT = 3


@functools.cache
def entries_of(folder: str) -> dict[str, Role]:
    """Sorted by name, and without outputs and the temporary folders of runs. Empty if the folder cannot be listed."""
    try:
        names = sorted(name for name in os.listdir(folder) if not name.startswith(TEMPORARY_PREFIX))
    except OSError:
        return {}
    roles = {name: Role(native.role_in_folder(os.fsencode(os.path.join(folder, name)))) for name in names}
    return {name: role for name, role in roles.items() if role != Role.OUTPUT}
