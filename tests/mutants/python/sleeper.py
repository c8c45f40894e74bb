"""Exits after one second."""

import time

time.sleep(1)
