#include "tools/report/explanations/wait_obstacles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/down_periods.hpp"
#include "tools/report/explanations/explanation_faults.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

std::vector<ExplanationStep> WaitObstacles::faults() const {
  const TracedUnit& unit = progress_.unit();
  const std::uint32_t waiting = unit.receiver.value_or(unit.owner);
  const std::size_t first = rows_[wait_.from].cause;
  const bool about_failure = unit.path->beginning().mark == WorkStage::Mark::failure;

  std::vector<Relevance> relevance(rows_.size());
  for (std::size_t i = 0; i < wait_.until; i++) {
    const CausalTraceRow& row = rows_[i];
    const bool at_waiting = row.agent == waiting || (!unit.receiver && row.arrival() && row.peer == waiting);
    const KnownFaults::Need need = check_.faults.need_of(row);
    const bool own = i >= first && progress_.led_to(i) && (at_waiting || !unit.receiver);
    // The loss of the unit's own message is told even if the check also fails without it.
    if (need == KnownFaults::Need::ruled_out && !(own && row.kind == EventKind::dropped && !row.ignored())) continue;
    if (about_failure && row.agent == unit.owner) continue;

    if (own)
      relevance[i] = Relevance::same_step;
    else if (i < first)
      relevance[i] = trace_.effect(row) == FaultEffect::other || row.arrival() ? Relevance::possible : Relevance::none;
    else if (at_waiting || progress_.led_to(i))
      relevance[i] = Relevance::direct;
    else
      relevance[i] = need == KnownFaults::Need::needed || !row.arrival() ? Relevance::indirect : Relevance::possible;
  }

  for (const DownPeriod& down : down_periods(trace_, check_.faults)) {
    if (down.row == CausalTrace::kNone) continue;
    const bool ruled_out = check_.faults.need_of(rows_[down.row]) == KnownFaults::Need::ruled_out;
    const bool is_subject = about_failure && down.agent == unit.owner;
    if (down.row < wait_.until && down.until_ns > rows_[wait_.from].time_ns)
      relevance[down.row] = ruled_out || is_subject ? Relevance::none : Relevance::same_step;
  }
  return fault_steps(trace_, relevance);
}

std::vector<ExplanationStep> WaitObstacles::earlier_work() const {
  const TracedUnit& unit = progress_.unit();
  if (unit.path->thing.empty()) return {};
  const bool any_owner = unit.path->beginning().owner == "*";
  const std::vector<UnitSpan> spans = unit_spans(trace_, *unit.path);
  const UnitSpan* last = nullptr;
  std::size_t count = 0;
  for (const UnitSpan& span : spans) {
    if (span.begin >= wait_.until || (span.unit.owner == unit.owner && span.unit.number == unit.number)) break;
    if (span.end <= wait_.from || (!any_owner && span.unit.owner != unit.owner)) continue;
    count++;
    if (!last || span.end > last->end) last = &span;
  }
  if (!last) return {};

  const std::string other = last->unit.name(trace_.roster()), own = unit.name(trace_.roster());
  const std::string others = count > 1 ? fmt::format(" (the last of {} ahead of it)", count) : "";
  if (last->end == CausalTrace::kNone)
    return {{last->begin, fmt::format("{} begins and never ends; it is ahead of {}", other, own), {}}};
  const std::string length = rounded(Duration(rows_[last->end].time_ns - rows_[wait_.from].time_ns));
  return {{last->end, fmt::format("{} ends{}; {} has been behind it for {}", other, others, own, length), {}}};
}

std::vector<ExplanationStep> WaitObstacles::slow_message() const {
  const auto transit_ns = [&](const CausalTraceRow& row) {
    return row.time_ns - rows_[row.cause].time_ns - static_cast<std::int64_t>(row.amount);
  };
  std::optional<CausalTraceRow> slowest;
  std::size_t position = 0;
  for (std::size_t i = wait_.from + 1; i < wait_.until; i++) {
    if (rows_[i].kind == EventKind::delivered && progress_.led_to(i) &&
        (!slowest || transit_ns(rows_[i]) > transit_ns(*slowest))) {
      position = i;
      slowest = rows_[i];
    }
  }
  constexpr std::int64_t kShareOfWait = 4;
  if (!slowest || transit_ns(*slowest) <= wait_.length_ns / kShareOfWait) return {};

  std::int64_t fastest_ns = transit_ns(*slowest);
  for (const CausalTraceRow& row : rows_)
    if (row.kind == EventKind::delivered && row.agent == slowest->agent && row.peer == slowest->peer)
      fastest_ns = std::min(fastest_ns, transit_ns(row));

  std::string text =
      fmt::format("{}, {} after it was sent", in_words(trace_, *slowest), rounded(Duration(transit_ns(*slowest))));
  if (fastest_ns < transit_ns(*slowest) / 2)
    text += fmt::format("; the fastest message between them took {}, so the rest is queueing and transmission",
                        rounded(Duration(fastest_ns)));
  return {{position, std::move(text), {}}};
}

std::vector<ExplanationStep> WaitObstacles::unsettled_task() const {
  if (!open() || progress_.unit().path->thing != "job") return {};
  std::map<std::string_view, std::size_t> started;  // by task: its last start, or the lack of a worker
  for (std::size_t i = progress_.reached().front().row; i < rows_.size(); i++) {
    if (rows_[i].kind != EventKind::emitted) continue;
    const std::string& name = trace_.subject(rows_[i]);
    const auto field = [&](std::string_view key) { return LineFields::find(trace_.text(rows_[i]), key); };
    if ((name == "task_started" || name == "task_unplaceable") && field("job") == progress_.unit().number)
      started[field("task")] = i;
    if (name == "task_settled" && field("job") == progress_.unit().number) started.erase(field("task"));
  }
  if (started.empty()) return {};

  const std::size_t row = std::ranges::min_element(started, {}, [](const auto& task) { return task.second; })->second;
  const std::string task =
      trace_.subject(rows_[row]) == "task_started"
          ? fmt::format("task {}, which {} has begun,", LineFields::find(trace_.text(rows_[row]), "task"),
                        trace_.roster().name(agent(rows_[row].agent)))
          : in_words(trace_, rows_[row]) + "; that task";
  const std::string others =
      started.size() > 1 ? fmt::format(" ({} open in all)", counted(started.size(), "task stays", "tasks stay")) : "";
  return {{row, fmt::format("{} is never settled{}", task, others), {}}};
}

std::vector<ExplanationStep> WaitObstacles::failed_attempts() const {
  if (progress_.unit().path->thing != "job") return {};
  std::map<std::string_view, std::vector<std::size_t>> attempts;  // by cause
  for (std::size_t i = wait_.from; i < wait_.until; i++) {
    if (rows_[i].kind != EventKind::emitted || trace_.subject(rows_[i]) != "attempt_failed") continue;
    if (LineFields::find(trace_.text(rows_[i]), "job") == progress_.unit().number)
      attempts[LineFields::find_text(trace_.text(rows_[i]), "cause")].push_back(i);
  }

  std::vector<ExplanationStep> steps;
  for (const auto& [cause, found] : attempts) {
    const CausalTraceRow& first = rows_[found.front()];
    const bool rejected = cause == "rejected";
    std::string text = rejected ? fmt::format("{} rejects attempt {} of a task in its review",
                                              trace_.roster().name(agent(first.agent)),
                                              LineFields::find(trace_.text(first), "attempt"))
                                : in_words(trace_, first);
    if (found.size() > 1)
      text += fmt::format("; the job has {} {} in all", found.size(), rejected ? "rejections" : "such attempts");
    steps.push_back({found.front(), std::move(text), std::string(cause)});
  }
  return steps;
}

std::vector<ExplanationStep> WaitObstacles::last_activity() const {
  if (!open()) {
    std::size_t root = wait_.until;
    while (rows_[root].cause < root) root = rows_[root].cause;
    const bool local = rows_[root].kind == EventKind::timer || rows_[root].kind == EventKind::worked;
    if (!local || root < wait_.from) return {};
    return {{root, in_words(trace_, rows_[root]) + ", which ends the wait", {}}};
  }

  std::size_t last = CausalTrace::kNone;
  std::map<std::uint32_t, std::set<std::uint32_t>> senders;  // by kind of message
  for (std::size_t i = rows_[wait_.from].cause; i < rows_.size(); i++) {
    if (rows_[i].kind != EventKind::sent || !progress_.led_to(i)) continue;
    // Retransmissions say less than the last new kind of message.
    if (!senders.contains(rows_[i].subject)) last = i;
    senders[rows_[i].subject].insert(rows_[i].agent);
  }

  if (last == CausalTrace::kNone) return {};
  return {{last,
           fmt::format("the protocol gets no further than the “{}” messages of {}", spoken(trace_.subject(rows_[last])),
                       agents_text(senders[rows_[last].subject], trace_.roster())),
           {}}};
}

std::vector<ExplanationStep> WaitObstacles::retry() const {
  const TracedUnit& unit = progress_.unit();
  if (unit.path->thing != "request") return {};
  std::optional<CausalTraceRow> original;
  for (std::size_t i = rows_[progress_.reached().front().row].cause; i < wait_.until; i++) {
    if (rows_[i].agent != unit.owner || !progress_.carries_request(rows_[i])) continue;
    const CausalTraceRow row = rows_[i];
    if (!original) original = row;
    if (i < wait_.from || row.cause == original->cause || row.subject != original->subject) continue;
    if (rows_[row.cause].kind == EventKind::timer)
      return {{i, trace_.roster().name(agent(unit.owner)) + " times out and sends the request again", {}}};
  }
  return {};
}

std::vector<ExplanationStep> WaitObstacles::new_leader() const {
  if (!progress_.has_slot()) return {};
  std::map<std::uint32_t, std::size_t> entered;  // The row of each agent's latest view.
  bool has_timeout = false;
  for (std::size_t i = wait_.from + 1; i <= wait_.until && i < rows_.size(); i++) {
    if (rows_[i].kind != EventKind::emitted) continue;
    const CausalTraceRow row = rows_[i];
    const std::string& name = trace_.subject(row);
    has_timeout = has_timeout || name == "phase_timed_out";
    if (has_timeout && name == "view_entered") entered[row.agent] = i;
    if (name != "proposed" || !entered.contains(row.agent) || !progress_.in_slot(row)) continue;

    // If every replica proposes, the leader's block only commits the block that carries the request.
    if (traits_of(ProtocolKind::kName, trace_.protocol_of(agent(row.agent))).replica.every_replica_proposes) return {};
    const std::size_t view = entered.at(row.agent);
    const Duration wait(row.time_ns - rows_[view].time_ns);
    const std::string when = wait > Duration::zero() ? rounded(wait) + " later" : "at once";
    return {{view, in_words(trace_, rows_[view]) + " as its leader, and proposes the request " + when, {}}};
  }
  return {};
}

std::vector<ExplanationStep> WaitObstacles::last_task() const {
  if (open() || wait_.stage->record != "task_started") return {};
  const auto field = [&](std::size_t row, std::string_view key) {
    return LineFields::find(trace_.text(rows_[row]), key);
  };
  const auto is_of_job = [&](std::size_t row, std::string_view record) {
    return rows_[row].kind == EventKind::emitted && trace_.subject(rows_[row]) == record &&
           field(row, "job") == progress_.unit().number;
  };

  std::size_t settled = wait_.until;
  while (settled > wait_.from && !is_of_job(settled, "task_settled")) settled--;
  std::vector<ExplanationStep> steps;
  for (std::size_t i = settled; i > wait_.from && steps.size() < 2; i--) {
    if (!is_of_job(i, steps.empty() ? "task_finished" : "task_started")) continue;
    if (field(i, "task") != field(settled, "task") || std::to_string(rows_[i].agent) != field(settled, "worker"))
      continue;
    steps.push_back({i, in_words(trace_, rows_[i]) + (steps.empty() ? "" : ", whose result arrives last"), {}});
  }
  return steps;
}

}  // namespace conclave
