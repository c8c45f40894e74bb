"""The protocol `python_application`, which runs an unchanged Python program as a process with its own memory and files."""
