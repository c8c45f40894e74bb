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

/// A timer gets the note from this many stalls on, if they make up this share of the time with open work.
constexpr std::uint64_t kStallsForNote = 3;
constexpr double kStalledShareForNote = 0.2;
/// With fewer stalls, the units that waited must have been open for this share, unless the timer has at least this
/// length.
constexpr double kStalledShareOfFew = 0.5;
constexpr Duration kAlwaysCostlyTimer = std::chrono::seconds(5);
/// Other requests complete while one waits for its client's retry, so that timer counts by its share of the latencies.
constexpr std::uint64_t kRetriedUnitsLeast = 3;
constexpr double kRetriedShareLeast = 0.5;

/// Joins the periods that overlap or touch.
std::vector<TimeWindow> joined_periods(std::vector<TimeWindow> periods) {
  std::ranges::sort(periods, {}, &TimeWindow::from);
  std::vector<TimeWindow> joined;
  for (const TimeWindow& period : periods) {
    if (!joined.empty() && period.from <= joined.back().until) {
      joined.back().until = std::max(joined.back().until, period.until);
    } else {
      joined.push_back(period);
    }
  }
  return joined;
}

Duration time_covered_by(std::vector<TimeWindow> periods) {
  Duration covered{};
  for (const TimeWindow& period : joined_periods(std::move(periods))) covered += period.until - period.from;
  return covered;
}

Duration time_with_open_units(const WorkAccount& account, Time end) {
  std::vector<TimeWindow> open;
  account.each(end, [&](const WorkUnit& unit) { open.push_back({unit.offered, std::min(unit.ended, end)}); });
  return time_covered_by(std::move(open));
}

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

std::vector<TimerStalls> stalls_of_kind(RunPaths& paths, const KindPaths& kind, Time end) {
  struct Waits {
    std::vector<TimeWindow> periods;
    std::vector<TimeWindow> units;
    const EndedUnit* last_unit = nullptr;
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
      waits.some_agent = segment.step.agent;
      waits.periods.push_back({segment.from, segment.until});
      if (std::exchange(waits.last_unit, &unit) != &unit) waits.units.push_back({unit.offered, unit.ended});
    }
  });

  std::vector<TimerStalls> found;
  const Duration busy = by_timer.empty() ? Duration() : time_with_open_units(*kind.account, end);
  for (auto& [timer, waits] : by_timer) {
    if (only_measures_time(paths, timer, waits.some_agent)) continue;

    TimerStalls stalls{.kind = &kind, .timer = paths.timer(timer), .busy = busy, .units = waits.units.size()};
    stalls.affected = time_covered_by(std::move(waits.units));
    for (const TimeWindow& period : waits.periods)
      stalls.waited = std::min(stalls.waited + (period.until - period.from), kLongestDuration);
    stalls.latency_share = seconds(stalls.waited) / latency_s;
    for (const TimeWindow& stall : joined_periods(std::move(waits.periods))) {
      stalls.stalls++;
      stalls.stalled += stall.until - stall.from;
      stalls.longest = std::max(stalls.longest, stall.until - stall.from);
    }
    found.push_back(std::move(stalls));
  }
  std::ranges::stable_sort(found, std::greater(), &TimerStalls::latency_share);
  return found;
}

bool is_retry_of_client(const KnownTimer& timer) {
  const Traits& traits = traits_of(ProtocolKind::kName, timer.component);
  return traits.client && !traits.retry_timer.option.empty() && timer.name.ends_with(traits.retry_timer.option);
}

std::optional<Advisory> note_on_retried_units(const TimerStalls& found) {
  if (found.units < kRetriedUnitsLeast || found.latency_share < kRetriedShareLeast || found.kind->is_sampled)
    return std::nullopt;
  return Advisory(
      "costly_timer",
      fmt::format("{} {} waited for `{}` ({}), {} in all, which is {:.0f}% of the sum of all latencies", found.units,
                  kind_in_words(found.kind->name), found.timer.option, rounded(found.timer.value.value_or(Duration())),
                  rounded(found.waited), 100 * found.latency_share),
      {{"option", found.timer.option}, {"requests", found.units}, {"waited_ns", found.waited}});
}

/// The value `bottleneck` also goes into the note on saturation.
void suggest_skipping_leaders(const KnownTimer& timer, const NetworkEstimate& estimate, Advisory& note) {
  const Traits& traits = traits_of(ProtocolKind::kName, timer.component);
  if (!traits.retry_timer.option.empty() && timer.name.ends_with(traits.retry_timer.option)) return;
  if (option_in<bool>(estimate.options(timer.group->name, timer.component), "skip_absent_leaders").value_or(true))
    return;
  note.text += ". With `skip_absent_leaders: true`, a silent leader costs it only once";
  note.values.emplace_back("bottleneck", "the wait for absent leaders (`skip_absent_leaders`)");
}

std::optional<Advisory> note_on_stalls(const TimerStalls& found, const NetworkEstimate& estimate) {
  const Duration length = found.timer.value.value_or(Duration());
  const double share = seconds(found.stalled) / seconds(found.busy);
  const bool is_frequent = found.stalls >= kStallsForNote;
  const bool takes_much =
      is_frequent ? share >= kStalledShareForNote : seconds(found.affected) >= kStalledShareOfFew * seconds(found.busy);
  const bool is_long = length >= kAlwaysCostlyTimer && found.longest >= length / 2;
  if (!is_long && (!takes_much || found.latency_share < kStalledShareForNote)) return std::nullopt;

  // A stall can hold several expiries, which are not counted.
  const std::string work = kind_in_words(found.kind->name);
  const std::string times = found.stalls == 1 ? "once" : counted(found.stalls, "time");
  const bool has_repeats = seconds(found.stalled) > 1.01 * static_cast<double>(found.stalls) * seconds(length);
  const std::string what =
      has_repeats ? fmt::format("delayed {} {}, by {}", work, times, rounded(found.stalled)) : "expired " + times;
  Advisory note("costly_timer",
                fmt::format("the timer `{}` ({}) {}, which accounts for {:.0f}% of the time in which {} waited",
                            found.timer.option, rounded(length), what, 100 * share, work),
                {{"option", found.timer.option},
                 {"stalls", found.stalls},
                 {"waited_ns", found.stalled},
                 {"busy_ns", found.busy}});

  if (is_frequent) {
    suggest_skipping_leaders(found.timer, estimate, note);
  } else if (takes_much) {
    note.values.emplace_back("bottleneck", fmt::format("the wait for `{}`", found.timer.option));
  }
  return note;
}

}  // namespace

std::vector<TimerStalls> find_timer_stalls(RunPaths& paths, Time end) {
  std::vector<TimerStalls> all;
  for (const KindPaths& kind : paths.kinds()) {
    const auto is_cost = [&](const auto& entry) { return can_be_timers_cost(paths, entry.first); };
    if (kind.account->kind().role != WorkRole::workload || std::ranges::none_of(kind.mean.items, is_cost)) continue;
    for (TimerStalls& stalls : stalls_of_kind(paths, kind, end)) all.push_back(std::move(stalls));
  }
  return all;
}

std::optional<Advisory> costly_timer_note(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate) {
  for (const TimerStalls& found : timers) {
    std::optional<Advisory> note = is_retry_of_client(found.timer) ? note_on_retried_units(found) : std::nullopt;
    if (!note) note = note_on_stalls(found, estimate);
    if (note) return note;
  }
  return std::nullopt;
}

}  // namespace conclave
