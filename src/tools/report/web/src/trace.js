// The events of a run, with the cause of each.
import { isLongInteger, parseExactly } from "./exact_json.js";
import { recordFields } from "./record_fields.js";
import { duration } from "./units.js";

export const NOBODY = 4294967295;
export const BENIGN = "benign fault";
export const KINDS = ["started", "stopped", "restarted", "requested", "sent", "delivered", "dropped", "timer", "worked", "emitted"];
const KIND = Object.fromEntries(KINDS.map((name, i) => [name, i]));
const REASONS = ["lost because a host is down", "lost because a link is down", "lost in transit", "blocked by a partition", "discarded as corrupted",
  "lost because the receiver is out of range", "lost because the receiver has crashed"];

const decoder = new TextDecoder();

/** Decodes the texts in a value as UTF-8, because a trace keeps each byte outside ASCII as a character of its own. */
function readable(value) {
  if (typeof value === "string") {
    if (!/[\x80-\xff]/.test(value)) return value;
    try {
      return new TextDecoder("utf-8", { fatal: true }).decode(Uint8Array.from(value, (c) => c.charCodeAt(0)));
    } catch {
      return value;
    }
  }
  if (Array.isArray(value)) return value.map(readable);
  if (value && typeof value === "object" && !isLongInteger(value))
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, readable(inner)]));
  return value;
}

export class Trace {
  constructor(about) {
    Object.assign(this, about.columns);
    this.names = about.names;
    this.fieldFormats = about.field_formats;
    this.hasPython = about.has_python;
    /** The page has 1 in so many messages. If that is not all, it also has the columns `effect_count` and `has_cause`. */
    this.share = about.rows.share;
    /** The kinds of records of which the page has only a share. No plot may count or pair them. */
    this.sampled = new Set(about.names.filter((_, i) => about.rows.sampled[i]));

    this.groups = about.roster.groups;
    this.faulty = new Set(about.roster.faulty);
    /** Null for an older trace, which does not tell Byzantine from benignly faulty agents. */
    this.byzantine = about.roster.byzantine && new Set(about.roster.byzantine);
    this.byzantineSince = new Map(about.roster.byzantine_since);

    /** The work that a liveness failure is about, or null. */
    this.stuck = about.story.stuck;
    this.leaders = new Set(about.leaders);
    this.mentioned = [...new Set([...about.story.agents, ...about.story.steps.map((step) => this.agent[step.row])])];
    /** By agent: the periods [from, until] in which it was crashed, paused or on a host that was off. */
    this.down = new Map(about.down.map(([agent]) => [agent, []]));
    for (const [agent, from, until] of about.down) this.down.get(agent).push([from, until ?? Infinity]);

    this.size = this.time.length;
    this.agents = this.groups.reduce((sum, group) => sum + group.count, 0);
    this.textAt = new Float64Array(this.size);
    for (let i = 0, at = 0; i < this.size; i++) {
      this.textAt[i] = at;
      if (!this.arrival(i)) at += this.text_size[i];
    }
    this.end = this.size ? this.time[this.size - 1] : 0;

    /** Arrivals, in the order in which they came. */
    this.arrivals = Uint32Array.from(this.rowsOf((i) => this.arrival(i) && this.cause[i] !== i));
    this.slowest = this.arrivals.reduce((most, i) => Math.max(most, this.time[i] - this.time[this.cause[i]]), 0);
    this.lastArrival = this.arrivals.length ? this.time[this.arrivals[this.arrivals.length - 1]] : this.end;
    /** What has not ended is drawn until this time. Open work can outlast the last event. */
    this.runEnd = Math.max(this.end, ...Object.values(about.verdict.work_timing ?? {}).map((timing) => timing.active_until_ns ?? 0));
    this.activeUntil = this.endOfActivity(about);
  }

  /** When the agent of a row next crashed or lost its host; Infinity if it never did. */
  crashAfter(row) {
    this.crashes ??= Array.from(this.rowsOf((i) => this.is(i, "stopped") ||
      (this.is(i, "emitted") && this.subjectOf(i) === "fault_injected" && this.record(i).what === "crashed")));
    return this.time[this.crashes.find((crash) => crash > row && this.agent[crash] === this.agent[row])] ?? Infinity;
  }

  /** Timers and heartbeats can go on long after the work is done. Time axes leave that out. */
  endOfActivity({ verdict, story, outcome }) {
    // Below another family, delivery layers also record its heartbeats.
    const layered = Object.keys(outcome).length > 1;
    const idle = (row) => !this.is(row, "emitted") || (layered && /^(message_|buffer_level$|retransmitted$)/.test(this.subjectOf(row)));
    let row = this.size - 1;
    while (row >= 0 && idle(row)) row--;

    const open = Object.entries(verdict.work ?? {}).some(([kind, counts]) => counts.open > 0 && !(layered && kind === "messages"));
    const lastRecord = row < 0 ? 0 : this.time[row];
    const last = Math.max(lastRecord, open || lastRecord === 0 ? this.lastArrival : 0, ...story.steps.map((step) => step.time));
    return Math.max(Math.min(1.05 * last, this.end), 1);
  }

  /** "Byzantine" with any later start, "benign fault", "faulty" if the trace does not tell which, or "" for a correct agent. */
  faultOf(agent) {
    if (!this.faulty.has(agent)) return "";
    if (!this.byzantine) return "faulty";
    if (this.byzantineSince.has(agent)) return `Byzantine from ${duration(this.byzantineSince.get(agent))}`;
    return this.byzantine.has(agent) ? "Byzantine" : BENIGN;
  }

  /** Like faultOf(), but an agent that was only down in an outage counts as benignly faulty. */
  troubleOf(agent) {
    return this.faultOf(agent) || (this.down.has(agent) ? BENIGN : "");
  }

  groupOf(agent) {
    return this.groups.find((one) => agent < one.first + one.count);
  }

  *rowsOf(chosen) {
    for (let i = 0; i < this.size; i++) if (chosen(i)) yield i;
  }

  is(row, kind) {
    return this.kind[row] === KIND[kind];
  }
  arrival(row) {
    return this.kind[row] === KIND.delivered || this.kind[row] === KIND.dropped;
  }
  /** Whether it is a message to an agent that had crashed. */
  ignored(row) {
    return this.kind[row] === KIND.dropped && this.reason[row] === REASONS.length - 1;
  }
  subjectOf(row) {
    return this.names[this.subject[row]];
  }

  /** The name of an agent, such as `replica[3]`. */
  nameOf(agent) {
    if (agent === NOBODY) return "none";
    const group = this.groupOf(agent);
    return group ? `${group.name}[${agent - group.first}]` : String(agent);
  }

  /** The body of a message, or the fields of an emitted record. */
  record(row) {
    const at = this.arrival(row) ? this.cause[row] : row;
    if (!this.text_size[at] || this.arrival(at)) return {};
    const begin = this.textAt[at];
    const text = decoder.decode(this.texts.subarray(begin, begin + this.text_size[at]));
    return text.includes("\\u00") ? readable(parseExactly(text)) : parseExactly(text);
  }

  hasAll(names) {
    return names.every((name) => !this.sampled.has(name));
  }

  /** Calls visit(row, record) for each emitted record with one of these names. */
  eachSaid(names, visit) {
    const wanted = new Set(names.map((name) => this.names.indexOf(name)));
    for (let i = 0; i < this.size; i++)
      if (this.kind[i] === KIND.emitted && wanted.has(this.subject[i])) visit(i, this.record(i));
  }

  /** The rows of the page that this one caused: the arrivals of a message, or the reactions to an input. */
  effects(row) {
    const found = [];
    for (let i = 0; i < this.size; i++) if (this.cause[i] === row && i !== row) found.push(i);
    return found;
  }

  /** Describes a row in a few words: `replica[1] sends prepare to all`. */
  describe(row) {
    const who = this.nameOf(this.agent[row]);
    const what = this.subjectOf(row).replaceAll("_", " ");
    const other = this.peer[row] === NOBODY ? "several" : this.nameOf(this.peer[row]);
    switch (KINDS[this.kind[row]]) {
      case "started": return `${who} starts`;
      case "stopped": return `the host of ${who} goes down`;
      case "restarted": return `the host of ${who} restarts`;
      case "requested": return `the workload gives request ${this.message[row]} to ${who}`;
      case "sent": return `${who} sends ${what} to ${other}`;
      case "delivered": return `${who} receives ${what} from ${other}`;
      case "dropped": return `“${what}” from ${other} to ${who} is ${REASONS[this.reason[row]]}`;
      case "timer": return `a timer of ${who} fires`;
      case "worked": return this.amount[row] ? `${who} finishes a ${what || "computation or transfer"}` : `a ${what || "computation or transfer"} of ${who} fails`;
      default: return `${who}: ${what}`;
    }
  }

  /** All that is known of a row, as names and values. */
  details(row) {
    const known = [];
    if (this.is(row, "sent")) known.push(["size", `${this.amount[row]} B`]);
    if (this.arrival(row) && this.cause[row] !== row)
      known.push(["latency", duration(this.time[row] - this.time[this.cause[row]])]);
    if (this.is(row, "delivered") && this.amount[row]) known.push(["injected delay", duration(this.amount[row])]);
    if (this.copy[row]) known.push(["copy", this.copy[row]]);
    if (this.is(row, "worked") && this.subjectOf(row)) known.push(["duration", duration(this.message[row])]);
    return [...known, ...recordFields(this, this.record(row))];
  }
}
