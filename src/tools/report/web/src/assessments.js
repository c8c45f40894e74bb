// How an auctioneer's estimates of its bidders' reliability change during a run.
import { curve } from "./curve.js";
import { cut } from "./cut.js";
import { inSeconds, seconds, timeAxis } from "./plots.js";
import { counted } from "./units.js";

const LINES_MAX = 7;

/** Each auctioneer has its own estimates, so the plot shows those of the first one, for the bidders that it trusts least at the end. */
export function assessments(title, trace, faults) {
  const bidders = new Map(); // each with its estimates by time; with `records: per_task`, one for each task's name
  const auctioneers = new Set();
  let auctioneer;
  trace.eachSaid(["capability_assessed"], (row, { bidder, task_name: task, reliability }) => {
    auctioneers.add(trace.agent[row]);
    auctioneer ??= trace.agent[row];
    if (trace.agent[row] !== auctioneer) return;
    const name = task == null ? trace.nameOf(bidder) : `${trace.nameOf(bidder)} at ${task}`;
    const estimates = bidders.get(name)?.estimates ?? new Map();
    bidders.set(name, { bidder, name, task, estimates: estimates.set(trace.time[row], reliability / 1e6), last: reliability });
  });

  const all = [...bidders.values()].sort((a, b) => a.last - b.last);
  const { shown, notice } = cut(all, LINES_MAX, all[0]?.task == null ? "bidders" : "records", "They have the lowest last estimates.");
  shown.sort((a, b) => a.bidder - b.bidder);
  const times = [...new Set(shown.flatMap(({ estimates }) => [...estimates.keys()]))].sort((a, b) => a - b);
  if (times.length < 2) return null;

  // An estimate holds until the next one, so the times of other bidders are no gaps.
  const lines = shown.map(({ name, estimates }) => ({ name, values: times.map((time) => estimates.get(time) ?? null), spansGaps: true }));
  const notes = [notice, auctioneers.size > 1 && `The plot leaves out the estimates of ${counted(auctioneers.size - 1, "other auctioneer")}.`];
  return curve({ title, x: timeAxis(times.map(seconds)), y: `estimate of ${trace.nameOf(auctioneer)}`, lines, faults: inSeconds(faults), notes });
}
