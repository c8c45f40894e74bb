// The section for calls to language models. It needs only the outcome, so it also works for runs without a trace.
import { h, section } from "./dom.js";
import { table } from "./table.js";
import { count, duration, rounded } from "./units.js";

const money = (amount) => (amount == null ? "–" : rounded(amount, 6));
const percent = (share) => `${(100 * share).toFixed(1)}%`;
const counted = (name, value) => ({ name, value, show: (row) => count(value(row)) });
const COST = { name: "cost", value: (row) => row.cost, show: (row) => money(row.cost) };
const TOKENS = ["input", "cached", "output"].map((kind) => counted(`${kind} tokens`, (row) => row.tokens[kind]));

function byReason({ total, ...reasons }) {
  const listed = Object.entries(reasons).filter(([, number]) => number > 0).map(([reason, number]) => `${reason} ${count(number)}`);
  return total > 0 ? `${count(total)}: ${listed.join(", ")}` : "0";
}

function answerRows(answers) {
  if (!(answers?.results > 0)) return [];
  return [
    ["results", `${count(answers.correct)} correct, ${count(answers.accepted_wrong)} accepted wrong, ${count(answers.undecided)} undecided`],
    ["accuracy", `${percent(answers.accuracy)} (95% interval ${percent(answers.accuracy_low)} to ${percent(answers.accuracy_high)}). ` +
      "It follows from each model's accuracy, which is an input."],
    answers.single_agent_accuracy != null && ["accuracy of a single agent", percent(answers.single_agent_accuracy)],
    answers.cost_per_correct != null && ["cost per correct result", money(answers.cost_per_correct)],
  ];
}

function reviewRow(reviews) {
  if (!Object.values(reviews ?? {}).some((number) => number > 0)) return null;
  return [
    'reviews',
    `accepted ${count(reviews.accepted_right)} right and ${count(reviews.accepted_wrong)} wrong answers; ` +
        `rejected ${count(reviews.rejected_right)} right and ${count(reviews.rejected_wrong)} wrong ones`
  ];
}

function costText(outcome, served) {
  if (outcome.placeholders > 0) return 'unknown, like the latency, until the gateway has `calls.output_tokens`';
  if (outcome.cost == null) return 'no prices';
  const unpriced = served.filter((row) => row.cost == null && row.calls.billed > 0).map((row) => row.model);
  return money(outcome.cost) +
      (outcome.abandoned_cost > 0 ? `, of which ${money(outcome.abandoned_cost)} for abandoned calls` : '') +
      (unpriced.length > 0 ? `. It leaves out models without prices: ${unpriced.join(', ')}.` : '');
}

function summary(outcome, served) {
  const { calls, conversations, tokens } = outcome;
  const spread = (name, { mean, p50, p99 }) => mean != null && [name, `mean ${duration(mean)}, median ${duration(p50)}, p99 ${duration(p99)}`];
  const rows = [
    ['cost', costText(outcome, served)],
    outcome.spending_limit != null && ['spending limit', money(outcome.spending_limit)],
    ...answerRows(outcome.answers),
    reviewRow(outcome.answers?.reviews),
    ['conversations', `${count(conversations.completed)} of ${count(conversations.begun)} completed`],
    ['failed conversations', byReason(outcome.failures)],
    [
      'calls',
      `${count(calls.replied)} of ${count(calls.sent)} replied, ${count(calls.failed)} failed, ${
          count(calls.timed_out)} timed out, ` +
          `${count(calls.cancelled)} cancelled, ${count(calls.open)} open; ` +
          `${count(calls.retries)} retries, ${count(calls.fallbacks)} fallbacks`
    ],
    ['refusals', byReason(outcome.refusals)],
    ['tokens', `${count(tokens.input)} input, of which ${count(tokens.cached)} cached; ${count(tokens.output)} output`],
    spread('latency of a conversation', outcome.latency_ns),
    spread('waiting time', outcome.waiting_ns),
    spread('latency of a call', outcome.call_latency_ns),
  ].filter(Boolean);
  return h("dl", {}, rows.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]));
}

export function models(outcome) {
  const served = Object.entries(outcome.providers).flatMap(([provider, { models }]) =>
    Object.entries(models).map(([model, figures]) => ({ provider, model, ...figures })));
  const purposes = Object.entries(outcome.purposes).map(([purpose, figures]) => ({ purpose, ...figures }));
  const median = (row) => row.call_latency_ns.p50;
  return section(
      'Language models', summary(outcome, served),
      table(
          [
            {name: 'provider', value: (row) => row.provider},
            {name: 'model', value: (row) => row.model},
            counted('calls', (row) => row.calls.sent),
            counted('replied', (row) => row.calls.replied),
            counted('refused', (row) => row.refusals.total),
            ...TOKENS,
            COST,
            {
              name: 'median latency',
              unit: 'ns',
              value: median,
              show: (row) => (median(row) == null ? '–' : duration(median(row)))
            },
          ],
          served, 'models'),
      purposes.length > 1 &&
          table(
              [
                {name: 'purpose', value: (row) => row.purpose},
                counted('conversations', (row) => row.conversations),
                ...TOKENS,
                COST,
              ],
              purposes, 'purposes'));
}
