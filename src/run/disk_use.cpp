#include "run/disk_use.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/disk_events.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// The utilisation from which a disk can be the bottleneck, and from which it counts as saturated.
constexpr double kDiskBusy = 0.1;
constexpr double kDiskSaturated = 0.9;

nlohmann::ordered_json disk_times(const DurationHistogram& times) {
  return {{"mean", times.mean().count()},
          {"p50", times.percentile(50).count()},
          {"p99", times.percentile(99).count()},
          {"max", times.most().count()}};
}

}  // namespace

nlohmann::ordered_json DiskUse::value() const {
  return {{"writes", writes},
          {"bytes_written", bytes_written},
          {"writes_synced", writes_synced},
          {"writes_lost", writes_lost},
          {"syncs", syncs.count()},
          {"sync_ns", disk_times(syncs)},
          {"wait_ns", disk_times(waits)},
          {"blocked_ns", blocked.count()},
          {"messages_held", messages_held},
          {"recoveries", recoveries},
          {"busiest", busiest},
          {"utilisation", utilisation},
          {"bottleneck", bottleneck}};
}

std::string DiskUse::summary() const {
  std::string line = fmt::format("{} writes, {} syncs", rounded_count(writes), rounded_count(syncs.count()));
  if (writes_lost > 0) line += fmt::format(", {} writes lost", rounded_count(writes_lost));
  if (waits.count() > 0)
    line += fmt::format(" · wait {} median, {} p99, {} worst", rounded(waits.percentile(50)),
                        rounded(waits.percentile(99)), rounded(waits.most()));
  return line;
}

std::vector<std::string> DiskUse::causes() const {
  std::vector<std::string> found;
  if (blocked > Duration::zero())
    found.push_back(fmt::format("{}'s disk blocked its syncs for {} (`disk_stall`)", most_blocked, rounded(blocked)));
  if (utilisation >= kDiskSaturated && busiest != most_blocked)
    found.push_back(
        fmt::format("{}'s disk was saturated, busy for {:.0f}% of the run (`disk`)", busiest, utilisation * 100));
  return found;
}

Duration DiskObserver::OneDisk::unblock(Time at) {
  const Duration time = std::max(at - blocked_since.value_or(at), Duration::zero());
  blocked_since.reset();
  blocked += time;
  return time;
}

void DiskObserver::observe(const Event& event) {
  const auto abandon_sync = [&] {
    if (const auto disk = disks_.find(event.agent); disk != disks_.end())
      disk->second.busy += disk->second.unblock(event.time);
  };
  if (event.kind == EventKind::stopped) return abandon_sync();
  dispatch<DiskWritten, DiskSynced, DiskBlocked, DiskInterrupted, DiskRecovered>(
      *event.record, Overload{[&](const DiskWritten& written) {
                                use_.writes++;
                                use_.bytes_written += written.bytes;
                              },
                              [&](const DiskSynced& synced) {
                                use_.writes_synced += synced.writes;
                                use_.messages_held += synced.released;
                                use_.syncs.add(synced.took);
                                use_.waits.add(synced.waited);
                                OneDisk& disk = disks_[event.agent];
                                disk.unblock(event.time);
                                disk.busy += synced.took;
                              },
                              [&](const DiskBlocked&) { disks_[event.agent].blocked_since = event.time; },
                              [&](const DiskInterrupted& interrupted) {
                                use_.writes_lost += interrupted.lost;
                                use_.messages_held += interrupted.held;
                                abandon_sync();
                              },
                              [&](const DiskRecovered&) { use_.recoveries++; }});
}

DiskUse DiskObserver::conclude(const Roster& roster, Time last_event, Time end,
                               const std::vector<HostUse>& hosts) const {
  DiskUse use = use_;
  Duration longest{};
  for (auto [id, disk] : disks_) {
    disk.busy += disk.unblock(end);
    if (disk.busy > longest) {
      longest = disk.busy;
      use.busiest = roster.name(id);
    }
    if (disk.blocked > use.blocked) {
      use.blocked = disk.blocked;
      use.most_blocked = roster.name(id);
    }
  }
  if (longest > Duration::zero())
    use.utilisation = seconds(longest) / seconds(std::max(longest, last_event - kStartOfRun));
  use.bottleneck = use.utilisation >= kDiskBusy && (hosts.empty() || use.utilisation >= hosts.front().most());
  return use;
}

}  // namespace conclave
