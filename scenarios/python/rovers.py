"""Robots bid for the tasks that they sense. They set out at once, and a bid stays open until its robot arrives."""
import math
import random

import conclave

WIDTH, HEIGHT, SPEED, SENSING, BUNDLE, ROUND, EXPIRY = 1400, 1000, 0.25, 500, 5, 20, 500
RELEASES = [0] * 100 + [2000] * 25 + [4000] * 25 + [6000] * 25
begun: set[int] = set()  # the state of the world, which a robot reads only within SENSING
done: set[int] = set()


@conclave.message
class Plans:
    by_robot: dict[int, tuple[float, dict[int, float]]]  # when it planned, and its bid for each task


@conclave.protocol("rover")
class Rover(conclave.Agent):
    """Builds a bundle of the tasks for which it knows no better bid, and relays the plans that it has heard."""

    def on_start(self) -> None:
        world = random.Random(self.seed)
        self.places = [(world.uniform(0, WIDTH), world.uniform(0, HEIGHT)) for _ in RELEASES]
        self.durations = [world.uniform(6, 60) for _ in RELEASES]
        self.plans: dict[int, tuple[float, dict[int, float]]] = {}
        self.goal = self.position
        self.set_timer("round", self.random.uniform(0, ROUND))

    def on_message(self, sender: int, message: Plans) -> None:
        self.plans.update({robot: plan for robot, plan in message.by_robot.items() if plan[0] > self.plans.get(robot, (-1,))[0]})

    def on_timer(self, key: str | int) -> None:
        if isinstance(key, int):  # the work on this task has ended
            self.mark_task(key, self.places[key], done=True)
            done.add(key)
            if len(done) == len(RELEASES):
                self.end_run()
        bids = self.bundle(self.position)
        self.plans[self.id] = self.now, bids
        self.broadcast(Plans(self.plans))
        if (task := next(iter(bids), None)) is not None:
            self.goal = self.places[task]
            if self.position == self.goal:
                begun.add(task)
                return self.set_timer(task, self.durations[task])
        elif self.position == self.goal:  # explore
            self.goal = self.random.uniform(0, WIDTH), self.random.uniform(0, HEIGHT)
        self.set_timer("round", min(ROUND, self.move_to(self.goal)))

    def bundle(self, at: tuple[float, float]) -> dict[int, float]:
        rivals = [bids for robot, (time, bids) in self.plans.items() if robot != self.id and self.now - time < EXPIRY]
        best = {task: max((bids.get(task, 0) for bids in rivals), default=0) for task, place in enumerate(self.places)
                if task not in begun and RELEASES[task] <= self.now and math.dist(at, place) <= SENSING}
        own: dict[int, float] = {}
        worth = 1.0
        while len(own) < BUNDLE and (offers := [
                (bid, task) for task, rival in best.items() if task not in own
                and (bid := round(worth * 0.999 ** (math.dist(at, self.places[task]) / SPEED + self.durations[task]), 9)) > rival]):
            worth, task = max(offers)
            own[task], at = worth, self.places[task]
            self.mark_task(task, at)
        return own
