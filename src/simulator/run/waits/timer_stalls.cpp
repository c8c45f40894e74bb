#include "simulator/run/waits/timer_stalls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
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

bool can_be_timers_cost(const RunPaths& paths, const WaitItem& item) {
  return item.part == WaitPart::timer && item.beside && item.beside.what != Circumstance::What::cut &&
         !paths.timer(item.timer).option.empty();
}

/// A wait that is counted in heartbeats lasts as long however short they are, unless they carry the retransmissions.
bool only_measures_time(RunPaths& paths, std::uint32_t position, AgentId agent) {
  const KnownTimer& timer = paths.timer(position);
  const Traits& traits = traits_of(ProtocolKind::kName, timer.component);
  return find_component(ProtocolKind::kName, timer.component) && traits.retry_timer.option.empty() &&
         paths.is_tick(position, agent);
}

std::vector<TimerStalls> stalls_of_kind(RunPaths& paths, const KindPaths& kind) {
  struct Waits {
    OpenPeriods periods;
    double total_s = 0;
    const EndedUnit* last_unit = nullptr;
    Duration of_last_unit{};
    Duration longest{};
    AgentId some_agent = kNobody;
  };
  std::map<std::uint32_t, Waits> by_timer;
  double latency_s = 0;
  const std::vector<Time> returns = returns_of_agents(paths.facts());
  paths.divide(kind, kind.units, [&](const EndedUnit& unit, std::span<const PathSegment> segments) {
    latency_s += seconds(unit.latency());
    const auto next_return = std::ranges::upper_bound(returns, unit.offered);
    if (next_return != returns.end() && *next_return <= unit.ended) return;

    for (const PathSegment& segment : segments) {
      if (!can_be_timers_cost(paths, {segment.part, segment.timer, segment.beside})) continue;
      Waits& waits = by_timer[segment.timer];
      if (std::exchange(waits.last_unit, &unit) != &unit) waits.of_last_unit = {};
      waits.of_last_unit += segment.length();
      waits.longest = std::max(waits.longest, waits.of_last_unit);
      waits.total_s += seconds(segment.length());
      waits.some_agent = segment.step.agent;
      waits.periods.add({segment.from, segment.until});
    }
  });

  std::vector<TimerStalls> found;
  for (auto& [timer, waits] : by_timer)
    if (!only_measures_time(paths, timer, waits.some_agent))
      found.push_back({&kind, paths.timer(timer), waits.periods.count(), waits.longest, waits.total_s / latency_s});
  std::ranges::stable_sort(found, std::greater(), &TimerStalls::latency_share);
  return found;
}

bool is_cost_of_absent_leaders(const TimerStalls& found, const NetworkEstimate& estimate) {
  const KnownTimer& timer = found.timer;
  if (timer.retransmits || found.stalls < kStallsForNote || found.latency_share < kStalledShareForNote) return false;
  return option_in<bool>(estimate.options(timer.group->name, timer.component), "skip_absent_leaders") == false;
}

}  // namespace

std::vector<TimerStalls> find_timer_stalls(RunPaths& paths) {
  std::vector<TimerStalls> all;
  for (const KindPaths& kind : paths.kinds()) {
    const auto is_cost = [&](const auto& entry) { return can_be_timers_cost(paths, entry.first); };
    if (kind.account->kind().role != WorkRole::workload || std::ranges::none_of(kind.mean.items, is_cost)) continue;
    for (TimerStalls& stalls : stalls_of_kind(paths, kind)) all.push_back(std::move(stalls));
  }
  return all;
}

std::optional<Advisory> costly_timer_note(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate) {
  for (const TimerStalls& found : timers) {
    if (!is_cost_of_absent_leaders(found, estimate)) continue;
    return Advisory("costly_timer",
                    fmt::format("{} waited {} times for `{}` ({}). With `skip_absent_leaders: true`, a silent leader "
                                "costs it only once",
                                kind_in_words(found.kind->name), found.stalls, found.timer.option,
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
