#include "simulator/run/waits/timer_stalls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "simulator/run/results/work/work_summary.hpp"

namespace conclave {

namespace {

/// Absent leaders are costly from this many stalls on, if those make up this share of the latency.
constexpr std::uint64_t kStallsForNote = 3;
constexpr double kStalledShareForNote = 0.2;
/// Fewer stalls explain a backlog if they make up this share.
constexpr double kStalledShareOfFew = 0.5;

/// Returns the ends of all downtimes in ascending order.
std::vector<Time> returns_of_agents(const RunFacts& facts) {
  std::vector<Time> returns;
  for (const Group& group : facts.roster.groups())
    for (const AgentId id : group.agents)
      for (const Downtime& downtime : facts.faults->timeline().downtimes(id)) returns.push_back(downtime.window.until);
  std::ranges::sort(returns);
  return returns;
}

/// A timeout that repeats is `waiting`. Returns those of a path that a stopped agent has let expire at least once.
std::vector<std::uint32_t> timeouts_of_stopped_agents(const RunPaths& paths, std::span<const PathSegment> segments) {
  std::vector<std::uint32_t> timeouts;
  for (const PathSegment& segment : segments)
    if (segment.running != kNoTimer && segment.beside.agent != kNobody && !paths.timer(segment.running).retransmits &&
        std::ranges::count(timeouts, segment.running) == 0)
      timeouts.push_back(segment.running);
  return timeouts;
}

/// Returns the timer whose cost the segment can be, or kNoTimer. `timeouts` also count during `waiting`.
std::uint32_t costing_timer(const RunPaths& paths, const PathSegment& segment,
                            std::span<const std::uint32_t> timeouts) {
  std::uint32_t timer = segment.part == WaitPart::timer ? segment.timer : kNoTimer;
  if (std::ranges::count(timeouts, segment.running) > 0) timer = segment.running;

  const bool is_after_fault = segment.until > paths.first_fault() && segment.beside.what != Circumstance::What::cut;
  return timer != kNoTimer && is_after_fault && !paths.timer(timer).option.empty() ? timer : kNoTimer;
}

/// A wait that is counted in heartbeats lasts as long however short they are, unless they carry the retransmissions.
bool only_measures_time(RunPaths& paths, std::uint32_t position, AgentId agent) {
  const KnownTimer& timer = paths.timer(position);
  const Traits& traits = traits_of(ProtocolKind::kName, timer.component);
  return find_component(ProtocolKind::kName, timer.component) && traits.retry_timer.option.empty() &&
         paths.is_tick(position, agent);
}

bool is_cost_of_absent_leaders(const TimerStalls& found, const NetworkEstimate& estimate) {
  const KnownTimer& timer = found.timer;
  if (timer.retransmits || found.stalls < kStallsForNote || found.latency_share < kStalledShareForNote) return false;
  return option_in<bool>(estimate.options(timer.group->name, timer.component), "skip_absent_leaders") == false;
}

}  // namespace

void TimerStallCounter::add_path(const EndedUnit& unit, std::span<const PathSegment> segments) {
  latency_s_ += seconds(unit.latency());
  const std::vector<std::uint32_t> timeouts = timeouts_of_stopped_agents(paths_, segments);
  for (const PathSegment& segment : segments) {
    const std::uint32_t timer = costing_timer(paths_, segment, timeouts);
    if (timer == kNoTimer) continue;
    if (is_open_at_return(unit)) return;

    Waits& waits = by_timer_[timer];
    if (std::exchange(waits.last_unit, &unit) != &unit) waits.of_last_unit = {};
    waits.of_last_unit += segment.length();
    waits.longest = std::max(waits.longest, waits.of_last_unit);
    waits.total_s += seconds(segment.length());
    waits.some_agent = segment.step.agent;
    waits.has_fault_beside = waits.has_fault_beside || segment.beside;
    waits.periods.add({segment.from, segment.until});
  }
}

bool TimerStallCounter::is_open_at_return(const EndedUnit& unit) {
  if (!returns_) returns_ = returns_of_agents(paths_.facts());
  const auto next = std::ranges::upper_bound(*returns_, unit.offered);
  return next != returns_->end() && *next <= unit.ended;
}

std::vector<TimerStalls> TimerStallCounter::conclude(const KindPaths& kind) {
  if (kind.account->kind().role != WorkRole::workload) return {};

  std::vector<TimerStalls> found;
  for (auto& [timer, waits] : by_timer_)
    if ((waits.has_fault_beside || !paths_.mostly_expires(timer, waits.some_agent)) &&
        !only_measures_time(paths_, timer, waits.some_agent))
      found.push_back({&kind, paths_.timer(timer), waits.periods.count(), waits.longest, waits.total_s / latency_s_});
  std::ranges::stable_sort(found, std::greater(), &TimerStalls::latency_share);
  return found;
}

std::optional<Advisory> costly_timer_note(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate) {
  for (const TimerStalls& found : timers) {
    if (!is_cost_of_absent_leaders(found, estimate)) continue;
    return Advisory(
        "costly_timer",
        fmt::format("{} waited {} for `{}` ({}). With `skip_absent_leaders: true`, a silent leader costs it only once",
                    kind_in_words(found.kind->name), counted(found.stalls, "time"), found.timer.option,
                    rounded(found.timer.value.value_or(Duration()))),
        {{"option", found.timer.option}, {"stalls", found.stalls}});
  }
  return std::nullopt;
}

std::string timer_behind_backlog(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate) {
  for (const TimerStalls& found : timers) {
    if (is_cost_of_absent_leaders(found, estimate)) return "the wait for absent leaders (`skip_absent_leaders`)";
    if (found.stalls < kStallsForNote && found.latency_share >= kStalledShareOfFew)
      return fmt::format("the wait for `{}`", found.timer.option);
  }
  return {};
}

}  // namespace conclave
