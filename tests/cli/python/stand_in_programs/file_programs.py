"""The times of files."""

import logging.handlers
import os
import pathlib
import shutil
import sqlite3
import tempfile
import time

from harness import PATIENCE, program

TICK = 0.02  # seconds


def clock_of_files():
    """It can lag behind time.time()."""
    with tempfile.TemporaryFile() as file:
        return os.fstat(file.fileno()).st_mtime


def is_time_of(change, read=os.path.getmtime, path="file"):
    """Whether the file's time is that of the change, although it is read later."""
    before = time.time() + TICK / 2
    while clock_of_files() < before:
        time.sleep(TICK)
    change()
    after = time.time()
    time.sleep(TICK)
    return before <= read(path) <= after + 0.001


def touch():
    pathlib.Path("file").touch()


@program
def file_ages():
    yield is_time_of(touch), is_time_of(touch, lambda path: pathlib.Path(path).stat().st_mtime_ns / 1e9)


@program
def new_file_is_young():
    before = time.time()
    with tempfile.TemporaryFile() as unnamed:
        touch()
        for found in (os.stat("file"), os.lstat("file"), os.fstat(unnamed.fileno()), list(os.scandir())[0].stat()):
            times = found.st_atime, found.st_mtime, found.st_ctime, found[8]
            yield [before - PATIENCE < each < time.time() + 1 for each in times]


@program
def open_file_is_written_later():
    with open("file", "wb", buffering=0) as file:
        yield is_time_of(lambda: file.write(b"x"))
        yield is_time_of(lambda: (file.write(b"x"), file.close()), os.path.getctime)


@program
def file_is_replaced():
    yield is_time_of(lambda: (pathlib.Path("new").write_text("x"), os.replace("new", "file")))


@program
def folder_is_renamed():
    yield is_time_of(lambda: (os.mkdir("new"), pathlib.Path("new/file").touch(), os.rename("new", "old")), path="old/file")


@program
def folder_ages():
    yield is_time_of(touch, path="."), is_time_of(lambda: os.remove("file"), path=".")


@program
def given_time_stays():
    touch()
    os.utime("file", (5, 4e9))
    open("file", "a").close()
    shutil.copy2("file", "copy")
    time.sleep(TICK)
    yield os.path.getmtime("file"), os.path.getmtime("copy"), os.stat in os.supports_fd


@program
def database_ages():
    database = sqlite3.connect("file")
    yield is_time_of(lambda: database.execute("CREATE TABLE t (x)"))


@program
def log_rotates():
    handler = logging.handlers.TimedRotatingFileHandler("log", when="S")
    time.sleep(1.1)
    handler.emit(logging.makeLogRecord({}))
    handler.close()
    yield len(os.listdir())
