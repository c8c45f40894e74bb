"""After willemt/raft: a new term and its empty vote are stored in two steps, so a voter can forget its vote in the old term."""

import json
import os
import pathlib
import time

from line_calls import call, serve


def voter(atomic=False):
    file, draft = pathlib.Path("state.json"), pathlib.Path("state.new")
    state = json.loads(file.read_text()) if file.exists() else {"term": 0, "vote": None}

    def save(**changes):
        state.update(changes)
        with draft.open("wb", buffering=0) as output:
            output.write(json.dumps(state).encode())
            os.fsync(output)
        draft.replace(file)

    def request_vote(term, candidate):
        if term > state["term"]:
            if not atomic:
                save(vote=None)
            save(term=term, vote=None)
        if state == {"term": term, "vote": None}:
            save(vote=candidate)
        return state == {"term": term, "vote": candidate}

    serve(request_vote)


def voter_fixed():
    voter(atomic=True)


def register():
    serve({}.setdefault)


def campaign(name, terms):
    for term in terms:
        if call(term, name):
            assert call(term, name, host="register-0") == name, "one term has two leaders"
        time.sleep(0.5)


def client():
    campaign("a", (1, 2))


def rival():
    time.sleep(0.2)
    campaign("b", (1,))
