#include "tools/explorer/generation/power_failures.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "core/hosting/disk_events.hpp"
#include "tools/explorer/generation/generators.hpp"
#include "tools/explorer/generation/sampler.hpp"

namespace conclave {

namespace {

// The chances of `disk_fault`.
constexpr Chance kPeersFailToo = 40, kDiskStalls = 20, kKillsProcess = 15, kKeepsNoWrite = 60, kPeerIsBehind = 50;

/// Single deviations try the prefixes of up to this many unsynced writes, and all writes.
constexpr std::uint64_t kPrefixesMax = 8;

Duration short_downtime(Duration hop) {
  return std::max(hop, Duration(1));
}

AgentSet disks_of_group(AgentId id, const Roster& roster, const Adversary& adversary) {
  return set_of(roster.group_of(id).agents) & adversary.with_disk;
}

/// Chooses a kind uniformly, and then a point of that kind, so that a vote counts as much as all appends.
const CrashPoint* draw_crash_point(std::span<const CrashPoint> points, Time before, Random& random) {
  std::vector<const CrashPoint*> left;
  std::vector<std::uint32_t> kinds;
  for (const CrashPoint& point : points) {
    if (point.at >= before) continue;
    left.push_back(&point);
    if (std::ranges::find(kinds, point.kind) == kinds.end()) kinds.push_back(point.kind);
  }
  if (left.empty()) return nullptr;

  const std::uint32_t kind = kinds[random.below(kinds.size())];
  std::erase_if(left, [kind](const CrashPoint* point) { return point->kind != kind; });
  return left[random.below(left.size())];
}

}  // namespace

CrashPoint& CrashPoints::point_of(const Event& event, std::uint32_t kind) {
  if (latest_.size() <= index(event.agent)) latest_.resize(index(event.agent) + 1);
  Latest& latest = latest_[index(event.agent)];
  const Time at = event.time + Duration(1);
  if (latest.position && points_[*latest.position].at == at) return points_[*latest.position];

  CrashPoint point =
      latest.position ? points_[*latest.position] : CrashPoint{.at = at, .agent = event.agent, .view = {}};
  point.at = at;
  point.kind = kind;
  latest = {points_.size(), false};
  return points_.emplace_back(point);
}

void CrashPoints::note_emitted(const Event& event) {
  if ((with_disk_ & only(event.agent)) == 0 || event.record->as<FaultInjected>()) return;
  CrashPoint& point = point_of(event, event.record->type->tag);
  if (event.record->as<DiskWritten>()) point.unsynced++;
  if (const auto* synced = event.record->as<DiskSynced>()) point.unsynced -= std::min(point.unsynced, synced->writes);
  if (const auto* stopped = event.record->as<DiskInterrupted>(); stopped && stopped->lost > 0) point.unsynced = 0;
}

void CrashPoints::note_sent(const Event& event, const RecordType& kind, NumberFilter view) {
  if ((with_disk_ & only(event.agent)) == 0) return;
  CrashPoint& point = point_of(event, kind.tag);
  if (!view.any()) point.view = view;
  if (!std::exchange(latest_[index(event.agent)].sent, true)) point.kind = kind.tag;
}

std::vector<Deviation> single_power_failures(std::span<const CrashPoint> points, const Roster& roster,
                                             const Adversary& adversary, Duration hop) {
  std::vector<Deviation> all;
  for (const CrashPoint& point : points) {
    if (point.at >= adversary.heal_at || (adversary.with_disk & only(point.agent)) == 0) continue;
    const auto add = [&](AgentSet agents, std::uint64_t keeps, Duration down) {
      all.push_back(
          {.act = Deviation::Act::power_failure, .others = agents, .nth = {keeps}, .at = point.at, .by = down});
    };

    const AgentSet alone = only(point.agent), group = disks_of_group(point.agent, roster, adversary);
    for (const Duration down : {short_downtime(hop), adversary.heal_at - point.at}) {
      for (std::uint64_t keeps = 0; keeps <= std::min(point.unsynced, kPrefixesMax); keeps++) add(alone, keeps, down);
      if (point.unsynced > kPrefixesMax) add(alone, NumberFilter::kAny, down);
    }

    if (group == alone) continue;
    add(group, 0, short_downtime(hop));
    add(group, NumberFilter::kAny, short_downtime(hop));
    if (std::popcount(group) == 2) continue;
    for (const AgentId spared : roster.group_of(point.agent).agents)
      if (spared != point.agent) add(group & ~only(spared), 0, short_downtime(hop));
  }
  return all;
}

std::optional<Schedule> with_disk_fault(const GeneratorInput& input) {
  const auto& [parent, execution, roster, adversary, hop, random] = input;
  if (adversary.with_disk == 0) return std::nullopt;
  const CrashPoint* point = draw_crash_point(execution.crash_points, adversary.heal_at, random);
  if (!point) return std::nullopt;

  Sampler sampler(random);
  Schedule schedule = parent;
  const AgentSet peers = disks_of_group(point->agent, roster, adversary) & ~only(point->agent);
  constexpr std::int64_t kHopsDown[] = {1, 3, 30, 300, 3000};
  Deviation failure{.act = Deviation::Act::power_failure, .others = only(point->agent), .at = point->at};
  if (sampler.chance(kPeersFailToo)) failure.others |= sampler.some(peers);
  failure.by = short_downtime(hop) * kHopsDown[random.below(std::size(kHopsDown))];

  if (sampler.chance(kDiskStalls)) {  // it keeps a write unsynced while the other agents continue
    failure.act = Deviation::Act::disk_stall;
    schedule.push_back(failure);
    return schedule;
  }

  if (sampler.chance(kKillsProcess)) {
    failure.act = Deviation::Act::process_kill;
  } else {
    failure.nth.number = sampler.chance(kKeepsNoWrite) ? 0 : random.below(point->unsynced + 1);
  }
  schedule.push_back(failure);

  // Forgetting matters if a peer has missed what was forgotten, and asks again. That peer must not catch up first.
  if (peers == 0 || point->view.any() || schedule.size() >= kDeviationsMax || !sampler.chance(kPeerIsBehind))
    return schedule;
  const AgentSet behind = sampler.some(peers);
  for (const AgentId sender : roster.group_of(point->agent).agents)
    if ((peers & ~behind & only(sender)) != 0 && schedule.size() < kDeviationsMax)
      schedule.push_back({.act = Deviation::Act::lose, .agent = sender, .others = behind, .view = point->view});
  return schedule;
}

}  // namespace conclave
