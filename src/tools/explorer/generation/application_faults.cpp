#include "tools/explorer/generation/application_faults.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

/// Later kills of the list mostly repeat the code of earlier ones.
constexpr std::size_t kListedKillsMax = 256;
constexpr std::int64_t kListedKillHops = 3;
// The chances of `kill_at_write`.
constexpr Chance kKillLastsLonger = 70, kKillsRecovery = 75;

Schedule with_kill(Schedule schedule, Deviation kill) {
  // The fault model drops a stop that touches another one, but a recovery writes at the very instant of its restart.
  for (const Deviation& stop : schedule)
    if (stop.timed() && stop.agent == kill.agent && stop.at < kill.at && kill.at <= stop.at + stop.by)
      kill.at = stop.at + stop.by + Duration(1);

  // Later faults were aimed at steps that will not happen now.
  std::erase_if(schedule, [&](const Deviation& deviation) { return deviation.at > kill.at; });
  schedule.push_back(kill);
  return schedule;
}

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

std::vector<Deviation> power_failures_after_writes(std::span<const Deviation> kills, const Adversary& adversary,
                                                   Duration hop) {
  std::vector<Deviation> all;
  for (const Deviation& kill : kills) {
    Schedule alone{{.act = Deviation::Act::power_failure,
                    .others = only(kill.agent),
                    .nth = {0},
                    .at = kill.at + positive_hop(hop),
                    .by = kill.by}};
    adversary.confine(alone, hop);
    if (!alone.empty() && std::ranges::find(all, alone.front()) == all.end()) all.push_back(alone.front());
  }
  return all;
}

std::optional<Schedule> with_kill_at_write(const GeneratorInput& input) {
  const std::vector<Deviation> kills = single_kills_at_writes(input.execution, input.adversary, input.hop);
  if (kills.empty()) return std::nullopt;
  Sampler sampler(input.random);
  Deviation chosen = sampler.any(kills);
  if (sampler.chance(kKillLastsLonger)) chosen.by = TimedFaults(input).draw_wait(chosen.at);
  return with_kill(input.parent, chosen);
}

std::optional<Schedule> with_kill_after_restart(const GeneratorInput& input) {
  const auto last =
      std::ranges::find(input.parent.rbegin(), input.parent.rend(), Deviation::Act::kill_at_write, &Deviation::act);
  if (last == input.parent.rend()) return std::nullopt;

  Execution restarted;
  for (const WritePoint& point : input.execution.write_points)
    if (point.agent == last->agent && point.write > last->nth.number) restarted.write_points.push_back(point);
  std::vector<Deviation> kills = single_kills_at_writes(restarted, input.adversary, input.hop);
  if (kills.empty()) return std::nullopt;

  Sampler sampler(input.random);
  if (sampler.chance(kKillsRecovery)) {
    const Time first = std::ranges::min(kills, {}, &Deviation::at).at;
    std::erase_if(kills, [first](const Deviation& kill) { return kill.at > first; });
  }
  return with_kill(input.parent, sampler.any(kills));
}

std::optional<Schedule> with_segmentation(const GeneratorInput& input) {
  Schedule schedule = input.parent;
  std::erase_if(schedule, [](const Deviation& deviation) { return deviation.act == Deviation::Act::segment; });
  const AgentSet senders = input.adversary.with_streams & input.adversary.restartable;
  schedule.insert(schedule.begin(), {.act = Deviation::Act::segment, .others = senders});
  return schedule;
}

}  // namespace conclave
