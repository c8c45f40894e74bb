#include "simulator/run/waits/run_paths.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/component.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

/// The paths that one division walks have at most so many steps together, or as many as the run has logged.
constexpr std::uint64_t kWalkedStepsLeast = 100'000;
/// The slowest units are one in so many, and the middle ones twice as many.
constexpr std::size_t kUnitsPerSlowest = 20;

std::set<std::uint32_t> entries_of_partitions(const Scenario& scenario) {
  std::set<std::uint32_t> entries;
  for (const LinkFault& fault : scenario.link_faults) {
    const ComponentInfo* rule = find_component(LinkKind::kName, fault.rule.name);
    if (rule && rule->traits.fault.kind == BenignFault::isolation) entries.insert(fault.entry);
  }
  return entries;
}

}  // namespace

RunPaths::RunPaths(const Scenario& scenario, const RunFacts& facts, const StepLog& steps, const WorkEndLog& ends,
                   const LossLog& losses)
    : scenario_(scenario),
      facts_(facts),
      ends_(ends),
      graph_(steps),
      timers_(graph_, facts.roster, facts.estimate),
      walker_(graph_, timers_, facts.faults->timeline(), losses, entries_of_partitions(scenario)),
      faults_(scenario.roster, graph_, walker_, facts.faults->timeline(), losses),
      rules_(scenario.roster, graph_, timers_, faults_) {}

void RunPaths::add_kind(std::string name, const WorkAccount& account, Time end) {
  KindPaths& kind = kinds_.emplace_back(KindPaths{.name = std::move(name), .account = &account});
  const WorkEnds* ends = ends_.of_kind(account.kind().name);
  OpenPeriods open;
  account.each(end, [&](const WorkUnit& unit) {
    open.add({unit.offered, unit.ended});
    const bool is_completed = unit.state == WorkState::completed && unit.ended >= unit.offered;
    StepId last;
    if (const WorkEnds::End* event = is_completed && ends ? ends->find(unit) : nullptr) {
      last = graph_.emitter_of(event->emitter, event->event, event->time);
    } else if (is_completed) {
      last = graph_.only_emitter_at(unit.ended, unit.owner);
    }

    if (last || (is_completed && unit.ended == unit.offered)) {
      kind.units.push_back({unit.owner, unit.peer, unit.number, unit.offered, unit.ended, last});
    } else {
      kind.without_path += unit.count;
    }
  });
  kind.longer_timers = std::make_unique<LongerTimers>(scenario_.roster, graph_, timers_, faults_, std::move(open));

  const std::size_t stride = stride_for(kind.units);
  kind.is_sampled = stride > 1;
  kind.usual = rules_.survey(kind.units, stride);
  kind.mean = divide(kind, kind.units);
  divide_by_latency(kind);
}

void RunPaths::divide_by_latency(KindPaths& kind) {
  const std::size_t count = kind.units.size();
  if (count == 0) return;
  const std::size_t few = std::max<std::size_t>((count + kUnitsPerSlowest / 2) / kUnitsPerSlowest, 1);

  // The position decides among equal latencies, so the selection does not depend on the library.
  std::vector<std::pair<Duration, std::size_t>> ranked;
  ranked.reserve(count);
  for (const EndedUnit& unit : kind.units) ranked.emplace_back(unit.latency(), ranked.size());
  const auto divide_ranks = [&](std::size_t first, std::size_t after) {
    const auto begin = ranked.begin() + static_cast<std::ptrdiff_t>(first);
    const auto end = ranked.begin() + static_cast<std::ptrdiff_t>(after);
    std::nth_element(ranked.begin(), begin, ranked.end());
    std::nth_element(begin, end, ranked.end());
    std::sort(begin, end);

    std::vector<EndedUnit> units;
    for (auto each = begin; each != end; ++each) units.push_back(kind.units[each->second]);
    return divide(kind, units);
  };

  kind.slowest = divide_ranks(count - few, count);
  const std::size_t below_middle = (count - 1) / 2 + 1 - std::min(few, (count - 1) / 2 + 1);
  kind.median = divide_ranks(below_middle, count - below_middle);
}

/// A backlog makes each path as long as the queue before it. So only every `stride`-th unit is walked if the paths have
/// too many steps. The stride is odd, because units often come in pairs or in batches of a power of two.
std::size_t RunPaths::stride_for(std::span<const EndedUnit> units) {
  const std::uint64_t steps_max = std::max(kWalkedStepsLeast, graph_.log().step_count);
  std::size_t stride = 1;
  std::uint64_t steps = 0;
  for (std::size_t i = 0; i < units.size(); i += stride) {
    const EndedUnit& unit = units[i];
    for (StepId id = unit.last; id && graph_[id].arrived > unit.offered; id = graph_.origin(id).parent) steps++;
    if (steps <= steps_max) continue;
    stride = 2 * stride + 1;
    steps /= 2;
  }
  return stride;
}

const KindPaths* RunPaths::find(std::string_view kind) const {
  const auto found = std::ranges::find(kinds_, kind, &KindPaths::name);
  return found == kinds_.end() ? nullptr : &*found;
}

std::vector<PathSegment> RunPaths::path(const KindPaths& kind, const EndedUnit& unit) {
  std::vector<PathSegment> segments;
  walker_.walk(unit, segments);
  rules_.apply(unit, kind.usual, *kind.longer_timers, segments);
  std::ranges::reverse(segments);
  return segments;
}

WaitBreakdown RunPaths::divide(const KindPaths& kind, std::span<const EndedUnit> units, const Visit& visit) {
  WaitSums sums;
  for (const EndedUnit& unit : units) sums.count_unit(unit.latency());

  // A unit without latency has no parts, so a sample begins with another one.
  const std::size_t stride = kind.is_sampled ? stride_for(units) : 1;
  std::size_t first = 0;
  while (stride > 1 && first + 1 < units.size() && units[first].latency() == Duration::zero()) first++;

  std::vector<PathSegment> segments;
  for (std::size_t i = first; i < units.size(); i += stride) {
    walker_.walk(units[i], segments);
    rules_.apply(units[i], kind.usual, *kind.longer_timers, segments);
    sums.add_path(segments);
    if (visit) visit(units[i], segments);
  }
  return sums.breakdown();
}

}  // namespace conclave
