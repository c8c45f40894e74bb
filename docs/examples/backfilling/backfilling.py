"""Conservative backfilling: reserves the earliest period in which a job's cores are free, and orders the jobs by that.

Each job must be one task that fits the cluster. The order is not revised when a job ends before its estimate, and a job that
exceeds its estimate delays the reserved ones.
"""

from conclave import hierarchy


@hierarchy.scheduler("conservative")
class Conservative(hierarchy.Scheduler):
    reserved = ()  # start, end and cores of each job

    def plan(self, problem):
        task, cluster = problem.tasks[0], problem.workers[0]
        cores, time = problem.needs(task).cores, problem.duration(task, cluster)
        reserved = [each for each in self.reserved if each[1] > self.now]

        def used(at):
            return sum(width for begin, end, width in reserved if begin <= at < end)

        def fits(at):
            rises = [begin for begin, _, _ in reserved if at < begin < at + time]
            return all(used(each) + cores <= cluster.cores for each in [at, *rises])

        start = min(filter(fits, [self.now, *(end for _, end, _ in reserved)]))
        self.reserved = [*reserved, (start, start + time, cores)]
        return hierarchy.Schedule(priorities=[1e8 - start])
