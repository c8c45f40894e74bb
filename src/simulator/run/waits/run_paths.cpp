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

/// Returns null if no tracker keeps the ends of this kind.
const WorkEnds* closed_ends_of(std::string_view kind, std::span<const std::unique_ptr<StageTracker>> trackers) {
  for (const auto& tracker : trackers) {
    if (WorkEnds* ends = tracker->ends_of(kind)) {
      ends->close();
      return ends;
    }
  }
  return nullptr;
}

/// `ends` may be null.
StepId ending_step(const WorkUnit& unit, const WorkEnds* ends, const StepGraph& graph) {
  const EventPlace end = unit.end_event.agent == kNobody && ends ? ends->find(unit) : unit.end_event;
  return end.agent == kNobody ? StepId() : graph.emitter_of(end.agent, end.number, unit.ended);
}

/// The positions of the slowest and of the middle units, in the order of their latencies.
struct UnitsByLatency {
  std::vector<std::size_t> slowest;
  std::vector<std::size_t> middle;
};

UnitsByLatency select_by_latency(std::span<const EndedUnit> units) {
  const std::size_t count = units.size();
  if (count == 0) return {};
  const std::size_t few = std::max<std::size_t>((count + kUnitsPerSlowest / 2) / kUnitsPerSlowest, 1);

  // The position decides among equal latencies, so the selection does not depend on the library.
  std::vector<std::pair<Duration, std::size_t>> ranked;
  ranked.reserve(count);
  for (const EndedUnit& unit : units) ranked.emplace_back(unit.latency(), ranked.size());
  const auto select = [&](std::size_t first, std::size_t after) {
    const auto begin = ranked.begin() + static_cast<std::ptrdiff_t>(first);
    const auto end = ranked.begin() + static_cast<std::ptrdiff_t>(after);
    std::nth_element(ranked.begin(), begin, ranked.end());
    std::nth_element(begin, end, ranked.end());
    std::sort(begin, end);

    std::vector<std::size_t> positions;
    for (auto each = begin; each != end; ++each) positions.push_back(each->second);
    return positions;
  };

  const std::size_t below_middle = (count - 1) / 2 + 1 - std::min(few, (count - 1) / 2 + 1);
  return {select(count - few, count), select(below_middle, count - below_middle)};
}

}  // namespace

RunPaths::RunPaths(const Scenario& scenario, const RunFacts& facts, const StepLog& steps, const LossLog& losses,
                   std::span<const std::unique_ptr<StageTracker>> trackers)
    : scenario_(scenario),
      facts_(facts),
      graph_(steps),
      timers_(graph_, facts.roster, facts.estimate),
      walker_(graph_, timers_, facts.faults->timeline(), losses, entries_of_partitions(scenario)),
      trackers_(trackers),
      first_fault_(losses.first_fault()) {}

void RunPaths::add_kind(std::string name, const WorkAccount& account, Time end, const Visit& visit) {
  KindPaths& kind = kinds_.emplace_back(KindPaths{.name = std::move(name), .account = &account});
  if (scenario_.over_time) kind.from = Time(scenario_.over_time->after);

  const WorkEnds* ends = closed_ends_of(account.kind().name, trackers_);
  account.each(end, [&](const WorkUnit& unit) {
    const bool is_completed = unit.state == WorkState::completed && unit.ended >= unit.offered;
    const StepId last = is_completed ? ending_step(unit, ends, graph_) : StepId();
    if (last || (is_completed && unit.ended == unit.offered)) {
      kind.all_units.push_back({unit.owner, unit.peer, unit.number, unit.part, unit.offered, unit.ended, last});
    } else if (unit.offered >= kind.from) {
      kind.without_path += unit.count;
    }
  });

  const auto measured = std::stable_partition(kind.all_units.begin(), kind.all_units.end(),
                                              [&](const EndedUnit& unit) { return unit.offered < kind.from; });
  kind.units = {measured, kind.all_units.end()};

  const auto tracker = std::ranges::find_if(trackers_, [&](const auto& each) { return each->covers(kind.name); });
  kind.walker = std::make_unique<UnitWalker>(
      kind.name, kind.all_units, tracker == trackers_.end() ? nullptr : tracker->get(), graph_, timers_, walker_);

  if (const std::size_t stride = stride_for(kind.units); stride == 1) {
    divide_all(kind, visit);
  } else {
    divide_samples(stride, kind, visit);
  }
}

/// Divides each path once, for all three divisions.
void RunPaths::divide_all(KindPaths& kind, const Visit& visit) {
  const UnitsByLatency selected = select_by_latency(kind.units);
  std::vector<bool> is_slowest(kind.units.size()), is_middle(kind.units.size());
  for (const std::size_t position : selected.slowest) is_slowest[position] = true;
  for (const std::size_t position : selected.middle) is_middle[position] = true;

  WaitSums all, slowest, middle;
  std::vector<PathSegment> segments;
  for (std::size_t i = 0; i < kind.units.size(); i++) {
    const EndedUnit& unit = kind.units[i];
    kind.walker->walk(unit, segments);
    visit(unit, segments);

    const auto add_to = [&](WaitSums& sums) {
      sums.count_unit(unit.latency());
      sums.add_path(segments);
    };
    add_to(all);
    if (is_slowest[i]) add_to(slowest);
    if (is_middle[i]) add_to(middle);
  }

  kind.mean = all.breakdown();
  kind.slowest = slowest.breakdown();
  kind.median = middle.breakdown();
}

/// Each division takes a sample of its own, because that of the mean can miss the slowest units.
void RunPaths::divide_samples(std::size_t stride, KindPaths& kind, const Visit& visit) {
  kind.is_sampled = true;
  kind.mean = divide_every(stride, kind, kind.units, visit);

  const auto divide_at = [&](const std::vector<std::size_t>& positions) {
    std::vector<EndedUnit> units;
    units.reserve(positions.size());
    for (const std::size_t position : positions) units.push_back(kind.units[position]);
    return divide(kind, units);
  };
  const UnitsByLatency selected = select_by_latency(kind.units);
  kind.slowest = divide_at(selected.slowest);
  kind.median = divide_at(selected.middle);
}

std::uint64_t RunPaths::walked_steps_max() const {
  return std::max(kWalkedStepsLeast, graph_.log().step_count);
}

/// A backlog makes each path as long as the queue before it. So only every `stride`-th unit is walked if the paths have
/// too many steps. The stride is odd, because units often come in pairs or in batches of a power of two.
std::size_t RunPaths::stride_for(std::span<const EndedUnit> units) {
  const std::uint64_t steps_max = walked_steps_max();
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
  kind.walker->walk(unit, segments);
  std::ranges::reverse(segments);
  return segments;
}

WaitBreakdown RunPaths::divide(const KindPaths& kind, std::span<const EndedUnit> units, const Visit& visit) {
  return divide_every(kind.is_sampled ? stride_for(units) : 1, kind, units, visit);
}

WaitBreakdown RunPaths::divide_every(std::size_t stride, const KindPaths& kind, std::span<const EndedUnit> units,
                                     const Visit& visit) {
  WaitSums sums;
  for (const EndedUnit& unit : units) sums.count_unit(unit.latency());

  // A unit without latency has no parts, so a sample begins with another one.
  std::size_t first = 0;
  while (stride > 1 && first + 1 < units.size() && units[first].latency() == Duration::zero()) first++;

  std::vector<PathSegment> segments;
  for (std::size_t i = first; i < units.size(); i += stride) {
    kind.walker->walk(units[i], segments);
    sums.add_path(segments);
    if (visit) visit(units[i], segments);
  }
  return sums.breakdown();
}

}  // namespace conclave
