// The executions of a hierarchy's tasks as bars. A preempted task has a bar for each time slice.

export const EXECUTION_RECORDS = ["task_created", "task_started", "task_preempted", "task_resumed", "task_finished", "attempt_failed"];
const FAILURES = { failed: "failed", rejected: "rejected", limit: "limit reached" };

/** `created` is the record task_created, for a task that the job did not have from the start. */
function taskName(started, created) {
  const name = started.task_name || (created?.cause === "review" ? "review" : `task ${created?.first ?? started.task}`);
  return created?.attempt > 1 ? `${name}, attempt ${created.attempt}` : name;
}

/** When a task that began at a row and never finished was given up: its agent went down or began another one. */
function abandoned(trace, start, parallel) {
  for (let row = start + 1; row < trace.size; row++) {
    if (trace.agent[row] !== trace.agent[start]) continue;
    const name = trace.is(row, "emitted") ? trace.subjectOf(row) : "";
    const down = trace.is(row, "stopped") || (name === "fault_injected" && trace.record(row).what === "crashed");
    if (down || name === "place_left" || (!parallel && name === "task_started" && trace.time[row] > trace.time[start])) return trace.time[row];
  }
  return Math.max(trace.activeUntil, trace.time[start]);
}

/** In the order of their starts. */
export function executionBars(trace) {
  const bars = [];
  const created = new Map(); // by job and task
  const latest = new Map(); // by agent, job and task
  const lastEnded = new Map(); // by agent
  const parallel = new Set(); // agents that have finished tasks which overlap, as with several cores
  trace.eachSaid(EXECUTION_RECORDS, (row, said) => {
    const [record, agent, time] = [trace.subjectOf(row), trace.agent[row], trace.time[row]];
    const task = `${said.job} ${said.task}`;
    const bar = latest.get(`${agent} ${task}`);
    const begin = (name, spawned) => latest.set(`${agent} ${task}`, bars[bars.push({ row, agent, from: time, name, label: name, spawned }) - 1]);
    if (record === "task_created") created.set(task, said);
    else if (record === "task_started") begin(taskName(said, created.get(task)), created.has(task));
    else if (!bar) return;
    else if (record === "task_resumed") begin(bar.name, bar.spawned);
    else if (record === "attempt_failed") Object.assign(bar, { bad: true, label: `${bar.name}, ${FAILURES[said.cause] ?? said.cause}` });
    else if (bar.until === undefined) {
      Object.assign(bar, { until: time }, record === "task_preempted" && { preempted: true, label: `${bar.name}, preempted` });
      if (lastEnded.get(agent) > bar.from) parallel.add(agent);
      lastEnded.set(agent, time);
    }
  });
  for (const bar of bars.filter((one) => one.until === undefined))
    Object.assign(bar, { until: abandoned(trace, bar.row, parallel.has(bar.agent)), label: `${bar.name}, never finished`, bad: true });
  return bars;
}
