"""Single-decree Paxos with fixed timers, and without traits or meanings. Two of the agents propose."""

from typing import Literal

import conclave


@conclave.message
class Request:
    """Of the first phase without a value, and of the second with one."""
    ballot: int
    value: int | None


@conclave.message
class Report:
    ballot: int
    vote: tuple[int, int] | None


@conclave.message
class Vote:
    ballot: int


@conclave.event(phrase="learns value {value}")
class Learnt:
    value: int


@conclave.protocol("ballots")
class Ballots(conclave.Agent):
    """chooses the id of one proposer"""
    bug: Literal["none", "old_report", "vote_is_no_promise"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.promise, self.ballot = 0, self.id
        self.vote: tuple[int, int] | None = None
        self.learnt: int | None = None

    def on_start(self) -> None:
        if self.id < 2:
            self.set_timer(0, 0.02 + 0.05 * self.id)

    on_restart = on_start

    def on_timer(self, key: int) -> None:
        if self.learnt is None:
            self.ballot += 2
            self.reports: dict[int, tuple[int, int]] = {}
            self.voters: set[int] = set()
            self.value: int | None = None
            self.multicast(self.peers, Request(self.ballot, None))
            self.set_timer(0, 0.2)

    @conclave.on(Request)
    def request(self, proposer: int, request: Request) -> None:
        if request.ballot < self.promise:
            return
        if request.value is None or self.bug != "vote_is_no_promise":
            self.promise = request.ballot
        if request.value is None:
            return self.send(proposer, Report(request.ballot, self.vote))
        self.vote = request.ballot, request.value
        self.send(proposer, Vote(request.ballot))

    @conclave.on(Report)
    def report(self, acceptor: int, report: Report) -> None:
        if report.ballot == self.ballot or self.bug == "old_report":
            self.reports[acceptor] = report.vote or (0, self.id)
        if self.value is None and len(self.reports) > len(self.peers) // 2:
            _, self.value = max(self.reports.values())
            self.multicast(self.peers, Request(self.ballot, self.value))

    @conclave.on(Vote)
    def count(self, acceptor: int, vote: Vote) -> None:
        if vote.ballot == self.ballot:
            self.voters.add(acceptor)
        if self.learnt is None and len(self.voters) > len(self.peers) // 2:
            self.learnt = self.value
            self.emit(Learnt(self.value))


@conclave.checker("one_value")
class OneValue(conclave.Checker):
    """all proposers learn the same value"""

    def __init__(self) -> None:
        self.values: set[int] = set()

    @conclave.on(Learnt)
    def learnt(self, proposer: int, event: Learnt) -> None:
        self.values.add(event.value)
        self.require(len(self.values) == 1, "two values are chosen")
