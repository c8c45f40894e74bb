"""Sends the changes that Python code makes through real paths, such as /tmp/shop.log, to the agent's mirror.

An audit hook cannot replace a path, so the functions themselves are replaced. A path that reaches the kernel by another way is
refused (_file_access.py). A real path is read in the mirror only if the agent has changed it, an entry of it or a folder above it.
"""

import builtins
import functools
import io
import os
import posix
import sys
import types
from typing import Any, Callable, NamedTuple

from .._interpreter import _open_files
from .._interpreter._imports import after_import
from .._interpreter._path_changes import PATH_EVENTS, WRITING_FLAGS
from . import _mirror_calls


class _Path(NamedTuple):
    """An argument of a function of `os`."""
    changes: bool
    keyword: str = "path"
    position: int = 0
    folder: str = "dir_fd"  # the keyword of the descriptor to which it is relative


_READ, _CHANGED = [_Path(False)], [_Path(True)]
_MOVED = [_Path(True, "src", 0, "src_dir_fd"), _Path(True, "dst", 1, "dst_dir_fd")]
_PATHS = {
    **dict.fromkeys(("stat", "lstat", "access", "listdir", "scandir", "readlink", "chdir", "statvfs", "getxattr", "listxattr"),
                    _READ),
    **dict.fromkeys(("rmdir", "remove", "unlink", "truncate", "chmod", "chown", "lchown", "utime", "mkfifo", "mknod", "setxattr",
                     "removexattr"), _CHANGED),
    **dict.fromkeys(("rename", "replace", "link"), _MOVED),
    "symlink": [_Path(True, "dst", 1)],
}
# These modules keep some of the functions in variables, in classes or as the defaults of parameters.
_KEEPING_MODULES = ("tempfile", "pathlib", "glob", "shutil", "tarfile", "bz2", "tokenize")
_DBM_FLAGS = {"w": os.O_RDWR, "c": os.O_RDWR | os.O_CREAT, "n": os.O_RDWR | os.O_CREAT | os.O_TRUNC}


@functools.cache
def install() -> None:
    """The functions are replaced for good, because a shared package can keep them from its import."""
    _open_files.guarded_events = PATH_EVENTS
    _mirror_calls.install()

    redirections: dict[str, Callable[..., Any]] = {name: functools.partial(_call, paths) for name, paths in _PATHS.items()}
    redirections |= {"open": _open_descriptor, "mkdir": _make_folder, "chdir": _enter_folder, "scandir": _scan_folder,
                     "symlink": _make_link, "readlink": _read_link}

    replaced = {id(original := getattr(os, name)): _replace(os, name, original, each) for name, each in redirections.items()}
    original = io.open
    replaced[id(original)] = builtins.open = _replace(io, "open", original, _open_file)
    _replace(io, "open_code", io.open_code, functools.partial(_call, _READ))
    for name in ("stat", "listdir"):  # for importlib
        _replace(posix, name, getattr(posix, name), redirections[name])

    for name in ("dbm.ndbm", "dbm.gnu"):
        after_import(name, _redirect_dbm)

    for name in _KEEPING_MODULES:
        if name in sys.modules:
            _replace_kept_functions(sys.modules[name], replaced)


def _replace(module: Any, name: str, original: Callable[..., Any], redirection: Callable[..., Any]) -> Any:
    only_reads = _PATHS.get(name) is _READ

    @functools.wraps(original)
    def chosen(*arguments: Any, **options: Any) -> Any:
        access = _open_files.file_guard
        if access is None or _open_files.is_copying or not access.protects or (only_reads and not access.mirror.has_diverted):
            return original(*arguments, **options)
        return redirection(original, *arguments, **options)

    unbound = staticmethod(chosen)  # like a built-in function, it must not become a method of a class that keeps it
    setattr(module, name, unbound)
    for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks, os.supports_effective_ids):
        if original in supporting:
            supporting.add(unbound)
    return unbound


def _replace_kept_functions(owner: Any, replaced: dict[int, Any]) -> None:
    for name, value in list(vars(owner).items()):
        if replacement := replaced.get(id(value)) or replaced.get(id(value.__func__) if type(value) is staticmethod else 0):
            setattr(owner, name, replacement)
        elif isinstance(value, types.FunctionType) and value.__defaults__:
            value.__defaults__ = tuple(replaced.get(id(each), each) for each in value.__defaults__)
        elif isinstance(value, type) and isinstance(owner, types.ModuleType) and value.__module__ == owner.__name__:
            _replace_kept_functions(value, replaced)


def _call(paths: list[_Path], original: Callable[..., Any], /, *given: Any, **options: Any) -> Any:
    """An exception names the paths that the program has given."""
    arguments, shown = list(given), {}
    for path in paths:
        is_positional = path.position < len(arguments)
        name = arguments[path.position] if is_positional else options.get(path.keyword)
        if not (copy := _open_files.file_guard.copy_of(name, options.get(path.folder), path.changes)):
            continue

        argument = os.fsencode(copy) if isinstance(name, bytes) else copy
        shown[argument] = os.fspath(name)
        if is_positional:
            arguments[path.position] = argument
        else:
            options[path.keyword] = argument

    try:
        return original(*arguments, **options)
    except OSError as error:
        for attribute in ("filename", "filename2"):
            if shown and getattr(error, attribute) in shown:
                setattr(error, attribute, shown[getattr(error, attribute)])
        raise


def _make_folder(original: Callable[..., Any], /, path: Any, *arguments: Any, **options: Any) -> Any:
    is_new = options.get("dir_fd") is not None or not os.path.lexists(path)
    return _call([_Path(is_new)], original, path, *arguments, **options)


def _enter_folder(original: Callable[..., Any], /, path: Any) -> Any:
    """The changes through relative paths then reach the copy directly, so all of it must hide the real folder."""
    return _call([_Path(bool(_open_files.file_guard.copy_of(path, None, False)))], original, path)


def _scan_folder(original: Callable[..., Any], /, path: Any = os.curdir) -> Any:
    entries = _call(_READ, original, path)
    return entries.shown_below(path) if _open_files.file_guard.copy_of(path, None, False) else entries


def _make_link(original: Callable[..., Any], /, src: Any, dst: Any, *arguments: Any, **options: Any) -> Any:
    """The kernel follows the link, so an absolute target must name the copy."""
    target = [_Path(False, "src")] if os.path.isabs(src) else []
    return _call(target + _PATHS["symlink"], original, src, dst, *arguments, **options)


def _read_link(original: Callable[..., Any], /, path: Any, **options: Any) -> Any:
    """A link with a real path shows a real target."""
    target, access = _call(_READ, original, path, **options), _open_files.file_guard
    if not access.copy_of(path, options.get("dir_fd"), False):
        return target
    return target.removeprefix(os.fsencode(access.mirror.top) if isinstance(target, bytes) else access.mirror.top)


def _open_descriptor(original: Callable[..., Any], /, path: Any, flags: int, *arguments: Any, **options: Any) -> Any:
    writes = bool(flags & WRITING_FLAGS) and flags & os.O_TMPFILE != os.O_TMPFILE
    return _call([_Path(writes)], original, path, flags, *arguments, **options)


def _open_file(original: Callable[..., Any], /, file: Any, mode: Any = "r", *arguments: Any, **options: Any) -> Any:
    """The module `tempfile` opens a folder, with an opener that makes a file in it."""
    writes = isinstance(mode, str) and bool(mode.strip("rbt")) and not (options.get("opener") and os.path.isdir(file))
    opened = _call([_Path(writes)], original, file, mode, *arguments, **options)

    if _open_files.file_guard.mirror.has_diverted and not isinstance(file, int):
        buffer = getattr(opened, "buffer", opened)
        getattr(buffer, "raw", buffer).name = os.fspath(file)
    return opened


def _redirect_dbm(module: Any) -> None:
    """Its compiled code adds suffixes to the name, and opens the files without an audit event."""
    is_berkeley = getattr(module, "library", "") == "Berkeley DB"
    suffixes = ("",) if module.__name__ == "dbm.gnu" else (".db",) if is_berkeley else (".pag", ".dir")

    def open_copy(original: Callable[..., Any], file: Any, flag: str = "r", /, *arguments: Any) -> Any:
        flags, name = _DBM_FLAGS.get(flag[:1], os.O_RDONLY), file
        for suffix in suffixes:
            if copy := _open_files.file_guard.copy_of(os.fsdecode(file) + suffix, None, flags != os.O_RDONLY):
                _open_files.file_guard.audit("open", (copy, None, flags))
                name = copy.removesuffix(suffix)
        return original(name, flag, *arguments)

    _replace(module, "open", module.open, open_copy)
