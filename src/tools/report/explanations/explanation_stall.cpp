// Explains a unit of work that was stuck, late or slow: what it waited for, and what was in between.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/units.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/explanations/wait_obstacles.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

namespace {

/// At most kWaitsMax waits are explained. Each but the longest must exceed 1 / kWaitShareLeast of the unit's time.
constexpr std::size_t kWaitsMax = 2;
constexpr std::int64_t kWaitShareLeast = 5;
constexpr std::size_t kObstaclesMax = 4;
constexpr std::size_t kArrowsOfKindMax = 8;
constexpr std::size_t kStallArrowsMax = 32;
constexpr std::size_t kChainArrowsMax = 8;

bool is_about_stuck_work(std::string_view kind) {
  return kind == kLateWork || kind == kUnfinishedWork || kind == kFailedWork || kind == kUnstartedWork;
}

/// The unit that the check's subject names, by its number or its first event.
std::optional<TracedUnit> named_unit(const CausalTrace& trace, const WorkPath& path, const TracedFailure& check) {
  std::optional<TracedUnit> unit;
  if (!check.evidence.empty()) unit = unit_beginning_at(trace, path, check.evidence.front());
  if (const auto thing = check.things.find(path.thing); thing != check.things.end() && !check.agents.empty()) {
    if (!unit) unit = TracedUnit{&path, check.agents.front(), {}};
    unit->number = std::to_string(thing->second);
    if (path.beginning().mark == WorkStage::Mark::each_attempt) unit->first = 0;
  }

  if (!unit || !path.has_receiver()) return unit;
  const auto other = std::ranges::find_if(check.agents, [&](std::uint32_t one) { return one != unit->owner; });
  unit->receiver = other != check.agents.end() ? *other : check.receiver.value_or(unit->owner);
  return unit;
}

std::optional<UnitProgress> stuck_unit(const CausalTrace& trace, const TracedFailure& check) {
  const ComponentInfo* checker = find_component(CheckerKind::kName, check.name);
  const PropertyKind property = checker ? checker->traits.checker.property : PropertyKind::undeclared;
  const bool liveness = property == PropertyKind::liveness;
  const bool may_be_late = liveness || (property == PropertyKind::undeclared && check.evidence.size() == 1);
  const bool stuck = check.kind ? is_about_stuck_work(*check.kind) : liveness;

  for (const WorkPath& path : work_paths()) {
    if (checker && !path.family.empty() && checker->family != path.family && checker->family != "any") continue;
    std::optional<TracedUnit> unit;
    if (stuck || (may_be_late && !path.needs_kind)) unit = named_unit(trace, path, check);
    if (unit)
      if (UnitProgress progress(trace, *unit); !progress.reached().empty()) return progress;
    // Without events, as when nothing has ended at all, the oldest open unit is the one to look at.
    if (!liveness || !check.evidence.empty() || (!check.agents.empty() && check.things.empty())) continue;
    for (const UnitSpan& span : unit_spans(trace, path))
      if (span.end == CausalTrace::kNone) return UnitProgress(trace, span.unit);
  }
  return std::nullopt;
}

/// The longest waits and the one that never ended, in their order.
std::vector<StageWait> long_waits(const CausalTrace& trace, const UnitProgress& progress) {
  const CausalRows& rows = trace.rows();
  const std::vector<UnitProgress::Reached>& reached = progress.reached();
  std::vector<StageWait> waits;
  std::int64_t total_ns = 0;
  for (std::size_t i = 0; i + (progress.ended() ? 1 : 0) < reached.size(); i++) {
    auto wait = std::ranges::find(waits, reached[i].stage, &StageWait::stage);
    if (wait == waits.end()) wait = waits.insert(wait, {reached[i].stage, reached[i].row});
    wait->until = i + 1 < reached.size() ? reached[i + 1].row : rows.size();
    const std::int64_t until_ns = wait->until < rows.size() ? rows[wait->until].time_ns : trace.end_ns();
    wait->length_ns += until_ns - rows[reached[i].row].time_ns;
    total_ns += until_ns - rows[reached[i].row].time_ns;
  }

  std::ranges::stable_sort(waits, std::greater(),
                           [&](const StageWait& wait) { return std::pair(wait.until == rows.size(), wait.length_ns); });
  std::size_t kept = std::min(waits.size(), kWaitsMax);
  while (kept > 1 && waits[kept - 1].length_ns <= total_ns / kWaitShareLeast) kept--;
  waits.resize(kept);
  std::ranges::sort(waits, {}, &StageWait::from);
  return waits;
}

class StallTelling {
 public:
  /// A unit that has not failed has its critical path instead of obstacles, except for the queue in which it stood.
  enum class Obstacles : std::uint8_t { all, queues };

  StallTelling(const CausalTrace& trace, const TracedFailure& check, const UnitProgress& progress, Obstacles obstacles)
      : trace_(trace), rows_(trace.rows()), check_(check), progress_(progress), obstacles_(obstacles) {
    const TracedUnit& unit = progress.unit();
    const std::size_t first = progress.reached().front().row, last = progress.reached().back().row;
    story_.stall = Stall{.unit = unit.name(trace.roster()), .from_ns = rows_[first].time_ns};
    if (unit.receiver) story_.stall->unit += ", on its way to " + trace.roster().name(agent(*unit.receiver));
    if (progress.ended()) story_.stall->until_ns = rows_[last].time_ns;

    const std::vector<StageWait> waits = long_waits(trace, progress);
    for (const StageWait& wait : waits) add_wait(wait);
    if (rows_[first].time_ns < rows_[waits.front().from].time_ns) add_event(first);
    if (progress.ended()) add_event(last);
    if (!check.evidence.empty() && check.evidence.back() > waits.front().from) add_event(check.evidence.back());

    if (has_last_task_) {
      add_causal_chains();
    } else if (!forwarded_) {
      add_unit_messages(waits.front().from, last);
    }
    for (const std::size_t arrival : arrows_) story_.add_arrow(trace, arrival);
  }

  Explanation story() && { return std::move(story_); }

 private:
  void add_event(std::size_t row) {
    if (std::ranges::find(story_.steps, row, &ExplanationStep::row) == story_.steps.end())
      story_.steps.push_back({row, in_words(trace_, rows_[row]), {}});
  }

  /// Returns the obstacles of a wait, with direct evidence first. Weaker explanations are added only where there is
  /// none.
  std::vector<ExplanationStep> obstacles_of(const StageWait& wait) {
    const WaitObstacles between(trace_, check_, progress_, wait);
    std::vector<ExplanationStep> found;
    const auto add = [&](const std::vector<ExplanationStep>& steps) {
      for (const ExplanationStep& step : steps)
        if (found.size() < kObstaclesMax && told_.insert(step.row).second) found.push_back(step);
    };

    if (wait.stage->record == "gossip_published") {
      const Forwarding forwarding = tell_of_forwarding(trace_, check_, progress_);
      add(forwarding.steps);
      arrows_.insert(forwarding.arrivals.begin(), forwarding.arrivals.end());
      forwarded_ = true;
    }
    if (wait.stage->queue) add(between.earlier_work());
    if (obstacles_ == Obstacles::queues) return found;

    std::vector<ExplanationStep> faults = between.faults();
    if (!found.empty()) std::erase_if(faults, [](const ExplanationStep& step) { return step.fault.empty(); });
    add(between.unsettled_task());
    add(between.failed_attempts());
    add(faults);
    if (forwarded_) return found;

    add(between.slow_message());
    if (found.empty()) add(between.earlier_work());
    const std::vector<ExplanationStep> last = between.last_activity();
    const bool by_timer = !last.empty() && rows_[last.front().row].kind == EventKind::timer;
    if (found.empty() || by_timer || (wait.until == rows_.size() && wait.stage->mark == WorkStage::Mark::of_slot))
      add(last);
    return found;
  }

  std::string wait_sentence(const StageWait& wait) const {
    const TracedUnit& unit = progress_.unit();
    // The sentence of such a record ends with the unit's name, as in "issues request 51".
    const bool names_unit = wait.stage->record == "request_issued" || wait.stage->record == "message_submitted";
    return fmt::format("{}{} waits {} for {}", in_words(trace_, rows_[wait.from]),
                       names_unit ? ", which" : "; " + unit.name(trace_.roster()),
                       wait.until == rows_.size() ? "until the end" : rounded(Duration(wait.length_ns)),
                       wait.stage->waits_for);
  }

  /// Adds the steps by which the unit advanced despite its obstacles.
  void add_progress(const StageWait& wait) {
    const WaitObstacles between(trace_, check_, progress_, wait);
    const std::vector<ExplanationStep> last_task = between.last_task();
    has_last_task_ = has_last_task_ || !last_task.empty();
    for (const std::vector<ExplanationStep>& steps : {between.retry(), between.new_leader(), last_task})
      for (const ExplanationStep& step : steps) {
        if (!told_.insert(step.row).second) continue;
        // A retry says more than the step of its timer.
        const std::size_t cause = rows_[step.row].cause;
        if (rows_[cause].kind == EventKind::timer)
          std::erase_if(story_.steps, [&](const ExplanationStep& other) { return other.row == cause; });
        story_.steps.push_back(step);
      }
  }

  /// Adds the messages that led to the unit's steps. A job's first messages would show only its first instants.
  void add_causal_chains() {
    for (const ExplanationStep& step : story_.steps)
      if (step.fault.empty())
        for (const std::size_t arrival : way_to(trace_, step.row, kChainArrowsMax))
          if (arrival > progress_.reached().front().row) arrows_.insert(arrival);
  }

  void add_wait(const StageWait& wait) {
    const bool open = wait.until == rows_.size();
    Stall::Wait told{std::string(wait.stage->waits_for), rows_[wait.from].time_ns, wait.length_ns, open};
    story_.steps.push_back({wait.from, wait_sentence(wait), {}});

    for (ExplanationStep& step : obstacles_of(wait)) {
      if (std::optional<ExplanationStep> onset = onset_of(trace_, check_.faults, step)) {
        if (std::ranges::find(story_.steps, onset->text, &ExplanationStep::text) == story_.steps.end())
          story_.steps.push_back(std::move(*onset));
      }
      if (rows_[step.row].arrival() && rows_[step.row].cause != step.row) arrows_.insert(step.row);
      told.has_obstacle = true;
      story_.steps.push_back(std::move(step));
    }

    add_progress(wait);
    story_.stall->waits.push_back(std::move(told));
  }

  /// Adds the first few of the unit's messages of each kind, without retransmissions.
  void add_unit_messages(std::size_t first, std::size_t last_stage) {
    const TracedUnit& unit = progress_.unit();
    std::map<std::uint32_t, std::set<std::pair<std::uint32_t, std::uint32_t>>> shown;  // by kind: the two ends
    for (std::size_t i = first; i < (progress_.ended() ? last_stage : rows_.size()); i++) {
      const CausalTraceRow& row = rows_[i];
      if (arrows_.size() >= kStallArrowsMax) return;
      if (!row.arrival() || row.cause == i || row.cause < rows_[first].cause || !progress_.led_to(i)) continue;
      if (unit.receiver && row.agent != *unit.receiver && row.peer != *unit.receiver) continue;
      auto& of_kind = shown[row.subject];
      if (of_kind.size() < kArrowsOfKindMax && of_kind.emplace(row.peer, row.agent).second) arrows_.insert(i);
    }
  }

  const CausalTrace& trace_;
  const CausalRows& rows_;
  const TracedFailure& check_;
  const UnitProgress& progress_;
  const Obstacles obstacles_;
  std::set<std::size_t> told_;    ///< the rows of obstacles
  std::set<std::size_t> arrows_;  ///< arrivals that the picture shows
  bool forwarded_ = false;        ///< the unit is a gossip message
  bool has_last_task_ = false;    ///< Whether the steps follow the last task of a job.
  Explanation story_;
};

}  // namespace

std::optional<Explanation> tell_of_stall(const CausalTrace& trace, const TracedFailure& check) {
  const std::optional<UnitProgress> progress = stuck_unit(trace, check);
  if (!progress) return std::nullopt;
  return StallTelling(trace, check, *progress, StallTelling::Obstacles::all).story();
}

Explanation tell_of_stages(const CausalTrace& trace, const UnitProgress& unit) {
  CONCLAVE_ASSERT(unit.ended());
  const TracedFailure no_failure{};
  Explanation story = StallTelling(trace, no_failure, unit, StallTelling::Obstacles::queues).story();
  story.stall.reset();
  return story;
}

}  // namespace conclave
