"""The protocol `python_application`, which runs an unchanged Python program as a process with its own memory and files.

All applications take turns in one interpreter. For each step, a process puts its own modules, working directory, environment and
settings of `logging` in place, which makes the step longer. A real process for each agent would need the interception of all socket
calls, and a start of Python for each life. Subinterpreters are not supported by greenlet and by most compiled packages.

The loader gives the group a disk, and an agent's folder is kept exactly when its disk is. So no fault and no search needs to know
of folders. The disk times the syncs, and tells the files of a power failure (_unsynced.py).

A crash unwinds the stacks of a process, after it has diverted every writable descriptor. Stacks that are never unwound would run no
code at all, but a search would then keep the memory and the locks of every dead process.
"""
