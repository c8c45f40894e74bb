#include "tools/report/explanations/path_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/faults/fault_events.hpp"
#include "core/units.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/down_periods.hpp"
#include "tools/report/explanations/explanation_faults.hpp"
#include "tools/report/explanations/failed_contracts.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

constexpr std::size_t kPathFaultStepsMax = 5;
constexpr std::size_t kPathAttemptsMax = 3;
/// The diagram shows the messages of a path only if it has at most so many steps.
constexpr std::size_t kDrawnPathStepsMax = 40;

/// Says what a message has spent its time on. It is empty for the parts that do not happen to a message on its way.
std::string_view transit_words(WaitPart part) {
  switch (part) {
    case WaitPart::link: return "of transmission and queueing at links";
    case WaitPart::fault_delay: return "of delay by a fault";
    case WaitPart::tcp: return "of waiting for TCP's window and retransmissions";
    case WaitPart::transfer: return "of transfer";
    default: return {};
  }
}

/// Says what the unit waits for, to follow the length of the wait.
std::string wait_words(const PathWait& wait, const std::string& waiting_agent) {
  switch (wait.part) {
    case WaitPart::travel: return "for messages to travel";
    case WaitPart::link: return fmt::format("for the link of {}", waiting_agent);
    case WaitPart::fault_delay: return fmt::format("at {}", waiting_agent);
    case WaitPart::tcp: return "for TCP";
    case WaitPart::handling: return fmt::format("for {} to handle its inputs", waiting_agent);
    case WaitPart::stopped: return fmt::format("for {} to resume", waiting_agent);
    case WaitPart::computation: return fmt::format("for a computation of {}", waiting_agent);
    case WaitPart::transfer: return fmt::format("for a transfer of {}", waiting_agent);
    case WaitPart::disk: return fmt::format("for the disk of {}", waiting_agent);
    case WaitPart::execution: return fmt::format("for {} to execute blocks", waiting_agent);
    case WaitPart::timer: return fmt::format("for the timer `{}`", wait.timer);
    case WaitPart::waiting:
      return fmt::format("for {}{}", wait.waits_for.empty() ? "something that no event names" : wait.waits_for,
                         wait.timer.empty() ? "" : fmt::format(", until the timer `{}` expires", wait.timer));
    case WaitPart::earlier_work:
      return wait.waits_for.empty() ? "behind earlier work"
                                    : fmt::format("for {}, behind earlier work", wait.waits_for);
  }
  return {};
}

/// A timer expires whether or not a fault is its reason, so only the other parts are faults themselves.
bool is_expiry(const PathWait& wait) {
  return wait.part == WaitPart::timer || wait.part == WaitPart::waiting;
}

class PathTelling {
 public:
  PathTelling(const CausalTrace& trace, const KnownFaults& faults, const UnitProgress& unit, Explanation& story)
      : trace_(trace),
        rows_(trace.rows()),
        faults_(faults),
        unit_(unit),
        down_(down_periods(trace, faults)),
        relevance_(unit.reached().back().row + 1),
        story_(story) {}

  void add_contracts(FailedContracts contracts) {
    for (ExplanationStep& step : contracts.steps) add_step(std::move(step));
    for (const auto& [bidder, awarded_ns, ended_ns] : contracts.breaches) mark_downtime(bidder, awarded_ns, ended_ns);
  }

  /// Borrows the path.
  void add_path(const UnitPath& path) {
    path_ = &path;
    for (const PathWait& wait : path.waits) {
      story_.steps.push_back(step_of(wait));
      if (wait.faulty_agent && (is_expiry(wait) || wait.part == WaitPart::stopped))
        mark_downtime(*wait.faulty_agent, wait.from_ns, wait.until_ns);
      if (is_expiry(wait) && !wait.circumstance.empty()) mark_stopped_attempt(wait);
      if (is_expiry(wait) && !sells_tasks()) mark_own_losses();
      if (!transit_words(wait.part).empty()) add_arrow(wait.input);
    }

    add_symptoms(path);
    if (path.inputs.size() > kDrawnPathStepsMax) return;
    for (const std::size_t input : path.inputs)
      if (rows_[input].cause >= rows_[unit_.reached().front().row].cause) add_arrow(input);
  }

  /// Marks the losses of the unit's messages to and from its owner.
  void mark_own_losses() {
    const TracedUnit& unit = unit_.unit();
    // A job leads to the messages of all its tasks, of which most are not on its path.
    const bool is_job = unit.path->thing == "job";
    const std::uint32_t end = unit.receiver.value_or(unit.owner);
    for (std::size_t i = unit_.reached().front().row; i < relevance_.size(); i++) {
      if (rows_[i].kind != EventKind::dropped) continue;
      const CausalTraceRow row = rows_[i];
      const bool is_own = (!is_job && unit_.led_to(i)) || is_sent_on_path(row);
      if (!is_own || (row.agent != end && row.peer != end)) continue;
      relevance_[i] = Relevance::direct;
      if (row.ignored()) mark_downtime(row.agent, row.time_ns, row.time_ns);
    }
  }

  /// Adds a step for each kind of the marked faults.
  void add_faults() {
    std::vector<ExplanationStep> steps = fault_steps(trace_, relevance_);
    steps.resize(std::min(steps.size(), kPathFaultStepsMax));
    for (ExplanationStep& step : steps) {
      std::optional<ExplanationStep> onset = onset_of(trace_, faults_, step);
      if (onset && std::ranges::find(story_.steps, onset->text, &ExplanationStep::text) == story_.steps.end())
        story_.steps.push_back(std::move(*onset));
      add_arrow(step.row);
      story_.steps.push_back(std::move(step));
    }
  }

 private:
  std::string name_of_agent(std::uint32_t number) const { return trace_.roster().name(agent(number)); }

  /// An auction waits for its bids whether or not some of its calls are lost.
  bool sells_tasks() const { return unit_.unit().path->thing == "task" || unit_.unit().path->thing == "job"; }

  /// A message that is sent after a timer, such as a retry, belongs to the unit only by its path.
  bool is_sent_on_path(const CausalTraceRow& arrival) const {
    return path_ && !sells_tasks() && path_->contains(trace_, arrival.cause);
  }

  /// Does nothing if the event already has a step.
  void add_step(ExplanationStep step) {
    if (std::ranges::find(story_.steps, step.row, &ExplanationStep::row) == story_.steps.end())
      story_.steps.push_back(std::move(step));
  }

  /// Does nothing unless the row is the arrival of a message that has no arrow yet.
  void add_arrow(std::size_t row) {
    const bool is_new = std::ranges::find(story_.arrows, row, &ExplanationArrow::row) == story_.arrows.end();
    if (is_new && rows_[row].arrival() && rows_[row].cause != row) story_.add_arrow(trace_, row);
  }

  /// A message's wait is told at its arrival, and any other at its beginning.
  ExplanationStep step_of(const PathWait& wait) const {
    const CausalTraceRow input = rows_[wait.input];
    const bool is_spread = wait.part == WaitPart::travel || wait.part == WaitPart::earlier_work;
    const std::string length = rounded(Duration(is_spread ? wait.total_ns : wait.until_ns - wait.from_ns));

    ExplanationStep step{.row = wait.input};
    if (input.arrival() && !transit_words(wait.part).empty()) {
      step.text = fmt::format("“{}” from {} reaches {} after {} {}", spoken(trace_.subject(input)),
                              name_of_agent(input.peer), name_of_agent(input.agent), length, transit_words(wait.part));
    } else {
      step.text = fmt::format("the {} waits {}{} {}", story_.work, length, is_spread ? " in all" : "",
                              wait_words(wait, name_of_agent(input.agent)));
      step.time_ns = wait.from_ns;
    }

    const bool names_fault = wait.part == WaitPart::fault_delay && !step.time_ns;
    if (!wait.circumstance.empty() && !names_fault) step.text += ", while " + wait.circumstance;
    if (wait.count > 1 && !is_spread)
      step.text += fmt::format(" ({} such waits take {})", wait.count, rounded(Duration(wait.total_ns)));
    if (!is_expiry(wait) && wait.part != WaitPart::stopped) step.fault = wait.fault;
    return step;
  }

  /// Adds the failed attempts of tasks on the path, and marks its timeouts, suspicions and the like.
  void add_symptoms(const UnitPath& path) {
    std::size_t attempts = 0;
    for (std::size_t i = unit_.reached().front().row; i < relevance_.size(); i++) {
      if (rows_[i].kind != EventKind::emitted || !path.contains(trace_, i)) continue;
      const CausalTraceRow row = rows_[i];
      if (trace_.subject(row) != FaultInjected::kName) relevance_[i] = Relevance::direct;
      if (trace_.subject(row) == "attempt_failed" && attempts++ < kPathAttemptsMax)
        add_step({i, in_words(trace_, row), std::string(LineFields::find_text(trace_.text(row), "cause"))});
    }
  }

  /// Marks the losses of the messages that were sent with the timer of a wait, if a fault of the network stands beside
  /// it.
  void mark_stopped_attempt(const PathWait& wait) {
    if (wait.faulty_agent || wait.origin == CausalTrace::kNone) return;
    for (std::size_t i = wait.origin; i < relevance_.size(); i++)
      if (rows_[i].kind == EventKind::dropped && rows_[rows_[i].cause].cause == wait.origin)
        relevance_[i] = Relevance::direct;
  }

  /// Marks the beginnings of the agent's downtimes in a period.
  void mark_downtime(std::uint32_t stopped, std::int64_t from_ns, std::int64_t until_ns) {
    for (const DownPeriod& down : down_)
      if (down.agent == stopped && down.from_ns <= until_ns && down.until_ns > from_ns && down.row < relevance_.size())
        relevance_[down.row] = Relevance::direct;
  }

  const CausalTrace& trace_;
  const CausalRows& rows_;
  const KnownFaults& faults_;
  const UnitProgress& unit_;
  const std::vector<DownPeriod> down_;
  std::vector<Relevance> relevance_;  ///< It has an element for each row up to the unit's end.
  const UnitPath* path_ = nullptr;
  Explanation& story_;
};

}  // namespace

void add_path_steps(const CausalTrace& trace, const KnownFaults& faults, const UnitProgress& unit, const UnitPath* path,
                    Explanation& story) {
  PathTelling telling(trace, faults, unit, story);
  telling.add_contracts(failed_contracts(trace, unit, path));
  if (path) {
    telling.add_path(*path);
  } else {
    telling.mark_own_losses();
  }
  telling.add_faults();
}

}  // namespace conclave
