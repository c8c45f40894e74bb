"""The Min-Min list scheduler (Ibarra and Kim 1977), extended to task graphs.

Among all ready tasks and all workers, it repeatedly fixes the pair with the earliest finish time. Unlike HEFT it ignores the
critical path, so short tasks can delay the long chains.
"""

from conclave import hierarchy


@hierarchy.scheduler("min_min")
class MinMin(hierarchy.Scheduler):
    """plans the ready task that can finish first, on the worker where it does"""

    def plan(self, problem: hierarchy.Problem) -> hierarchy.Schedule:
        cores = {worker: [0.0] * worker.cores for worker in problem.workers}  # when each core is free
        placed: dict[int, tuple[hierarchy.Worker, float]] = {}  # worker and finish time, in the order of planning

        def finish(task: hierarchy.Task, worker: hierarchy.Worker) -> float:
            inputs = (placed[before][1] + (0 if placed[before][0] == worker else problem.communication(size))
                      for before, size in zip(task.after, task.takes))
            return max([min(cores[worker]), *inputs]) + problem.duration(task, worker)

        while len(placed) < len(problem.tasks):
            ready = [task for task in problem.tasks if task.number not in placed and all(each in placed for each in task.after)]
            end, task, worker = min((finish(task, worker), task, worker) for task in ready for worker in candidates(problem, task))
            cores[worker][cores[worker].index(min(cores[worker]))] = end
            placed[task.number] = worker, end

        order = {number: position for position, number in enumerate(placed)}
        return hierarchy.Schedule(priorities=[len(order) - order[task.number] for task in problem.tasks],
                                  workers=[placed[task.number][0] for task in problem.tasks])


def candidates(problem: hierarchy.Problem, task: hierarchy.Task) -> list[hierarchy.Worker]:
    return [worker for worker in problem.workers if problem.qualified(task, worker)] or list(problem.workers)
