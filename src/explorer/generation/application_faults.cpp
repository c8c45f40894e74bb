#include "explorer/generation/application_faults.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "explorer/generation/sampler.hpp"
#include "explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

/// Later kills of the list mostly repeat the code of earlier ones.
constexpr std::size_t kListedKillsMax = 256;
constexpr std::int64_t kListedKillHops = 3;
// The chances of `kill_at_write`.
constexpr Chance kKillLastsLonger = 70;

}  // namespace

std::vector<Deviation> single_kills_at_writes(const Execution& execution, const Adversary& adversary, Duration hop) {
  std::vector<WritePoint> points = execution.write_points;
  std::ranges::stable_sort(points, {}, &WritePoint::agent);
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::size_t> turns;
  std::multimap<std::tuple<std::size_t, bool, bool>, Deviation> ranked;
  for (std::size_t i = 0; i < points.size(); i++) {
    const WritePoint& point = points[i];
    Schedule alone{{.act = Deviation::Act::kill_at_write,
                    .agent = point.agent,
                    .nth = {point.write},
                    .at = point.at,
                    .by = kListedKillHops * positive_hop(hop)}};
    adversary.confine(alone, hop);
    if (alone.empty()) continue;
    // Within a turn, kills inside a step come first, because no other fault reaches them. Those of the start go last.
    const bool inside = i + 1 < points.size() && points[i + 1].agent == point.agent && points[i + 1].at == point.at;
    const std::size_t turn = turns[{point.site, inside ? points[i + 1].site : 0}]++;
    ranked.emplace(std::tuple(turn, point.at == kStartOfRun, !inside), alone.front());
  }
  std::vector<Deviation> all;
  for (const auto& [rank, deviation] : ranked)
    if (all.size() < kListedKillsMax) all.push_back(deviation);
  return all;
}

std::optional<Schedule> with_kill_at_write(const GeneratorInput& input) {
  const std::vector<Deviation> kills = single_kills_at_writes(input.execution, input.adversary, input.hop);
  if (kills.empty()) return std::nullopt;
  Sampler sampler(input.random);
  Deviation chosen = sampler.any(kills);
  if (sampler.chance(kKillLastsLonger)) chosen.by = TimedFaults(input).draw_wait(chosen.at);
  Schedule schedule = input.parent;
  // Later faults were aimed at steps that will not happen now.
  std::erase_if(schedule, [&](const Deviation& deviation) { return deviation.at > chosen.at; });
  schedule.push_back(chosen);
  return schedule;
}

std::optional<Schedule> with_segmentation(const GeneratorInput& input) {
  Schedule schedule = input.parent;
  std::erase_if(schedule, [](const Deviation& deviation) { return deviation.act == Deviation::Act::segment; });
  const AgentSet senders = input.adversary.with_streams & input.adversary.restartable;
  schedule.insert(schedule.begin(), {.act = Deviation::Act::segment, .others = senders});
  return schedule;
}

}  // namespace conclave
