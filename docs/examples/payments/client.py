"""Buys five items, and repeats each request until it is answered. It needs the package requests."""

import pathlib
import sys
import time
from typing import Any

import requests


def call(method: str, path: str) -> Any:
    headers = {"Idempotency-Key": path} if "--idempotent" in sys.argv else {}
    while True:
        try:
            return requests.request(method, sys.argv[1] + path, headers=headers, timeout=3).json()
        except requests.RequestException:
            time.sleep(1)


for item in ("book", "lamp", "chair", "desk", "shelf"):
    ordered = pathlib.Path(item)
    if not ordered.exists():  # or else this program has restarted
        ordered.touch()
        call("POST", f"/charges/{item}")
charged = call("GET", "/charges")
assert len(charged) == len(set(charged)), f"charged for {charged}"
