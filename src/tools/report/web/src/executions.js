// The executions of a hierarchy's tasks as bars. A preempted task has a bar for each time slice.

export const EXECUTION_RECORDS = ["task_created", "task_started", "task_preempted", "task_resumed", "task_finished", "task_stopped", "attempt_failed"];
const FAILURES = { failed: "failed", rejected: "rejected", limit: "limit reached" };

/** A job's id holds its owner in the upper 32 bits and its number in the lower. */
export const jobName = (id, trace) => (trace ? `${id % 2 ** 32} of ${trace.nameOf(Math.floor(id / 2 ** 32))}` : String(id));

/** `created` is the record task_created, for a task that the job did not have from the start. */
function taskName(started, created) {
  const name = started.task_name || (created?.cause === "review" ? "review" : `task ${created?.first ?? started.task}`);
  return created?.attempt > 1 ? `${name}, attempt ${created.attempt}` : name;
}

/** Ends a bar without a result at `time`, or earlier if its agent crashed, as outcomes/task_executions.cpp does. */
export function cutOff(trace, bar, time = trace.runEnd, reason = "no end recorded") {
  const crash = trace.crashAfter(bar.row);
  Object.assign(bar, { until: Math.min(time, crash), bad: true, label: `${bar.name}, ${crash <= time ? "its agent went down" : reason}` });
}

/** Returns the bars in the order of their starts. They name their jobs if the run `hasSeveralJobs`. */
export function executionBars(trace, hasSeveralJobs) {
  const bars = [];
  const created = new Map(); // by job and task
  const latest = new Map(); // by agent, job and task
  trace.eachSaid(EXECUTION_RECORDS, (row, said) => {
    const [record, agent, time] = [trace.subjectOf(row), trace.agent[row], trace.time[row]];
    const task = `${said.job} ${said.task}`;
    const bar = latest.get(`${agent} ${task}`);
    const begin = (shortName, spawned) => {
      const name = hasSeveralJobs ? `${shortName}, job ${jobName(said.job, trace)}` : shortName;
      latest.set(`${agent} ${task}`, bars[bars.push({ row, agent, from: time, name, shortName, label: name, spawned }) - 1]);
    };

    if (bar && bar.until === undefined && (record === "task_stopped" || record === "task_started")) cutOff(trace, bar, time, "stopped");
    if (record === "task_created") created.set(task, said);
    else if (record === "task_started") begin(taskName(said, created.get(task)), created.has(task));
    else if (!bar) return;
    else if (record === "task_resumed") begin(bar.shortName, bar.spawned);
    else if (record === "attempt_failed") Object.assign(bar, { bad: true, label: `${bar.name}, ${FAILURES[said.cause] ?? said.cause}` });
    else if (bar.until === undefined)
      Object.assign(bar, { until: time }, record === "task_preempted" && { preempted: true, label: `${bar.name}, preempted` });
  });

  for (const bar of bars.filter((one) => one.until === undefined)) cutOff(trace, bar);
  return bars;
}
