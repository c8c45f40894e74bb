"""Runs the programs that the arguments name."""

import sys

import asyncio_programs
import file_programs
import harness
import socket_programs
import sqlite_programs
import thread_programs

__all__ = ["asyncio_programs", "file_programs", "harness", "socket_programs", "sqlite_programs", "thread_programs"]

if __name__ == "__main__":
    harness.run(sys.argv[1:])
