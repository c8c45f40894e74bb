#include "simulator/run/results/usage/disk_use.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/faults/fault_events.hpp"
#include "core/groups/group_stack.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "core/value.hpp"

namespace conclave {

namespace {

/// The utilisation from which a disk can be the bottleneck, and from which it counts as saturated.
constexpr double kDiskBusy = 0.1;
constexpr double kDiskSaturated = 0.9;
/// The share of the time with open work from which a disk explains its latency.
constexpr double kDiskDominant = 0.5;
constexpr std::size_t kDisksNamed = 3;

/// Requires at least one agent.
std::string disks_of(const std::vector<std::string>& agents) {
  if (agents.size() == 1) return fmt::format("{}'s disk", agents.front());
  const bool all = agents.size() <= kDisksNamed;
  const std::size_t listed = std::min(agents.size(), kDisksNamed) - 1;
  return fmt::format("the disks of {} and {}", join_text(std::span(agents).first(listed), ", "),
                     all ? agents.back() : fmt::format("{} others", agents.size() - (kDisksNamed - 1)));
}

nlohmann::ordered_json disk_times(const DurationHistogram& times) {
  const auto figure = [&times](Duration time) {
    return times.count() > 0 ? nlohmann::ordered_json(time.count()) : nlohmann::ordered_json();
  };
  nlohmann::ordered_json figures{{"mean", figure(times.mean())},
                                 {"p50", figure(times.percentile(50))},
                                 {"p99", figure(times.percentile(99))},
                                 {"max", figure(times.most())},
                                 {"quantiles_within", DurationHistogram::kWithin}};
  return with_histogram(std::move(figures), times.recorded_text());
}

/// The part of `window` that lies in the periods, which are in order and apart.
Duration time_within(const std::vector<TimeWindow>& periods, TimeWindow window) {
  Duration total{};
  for (auto next = std::ranges::upper_bound(periods, window.from, {}, &TimeWindow::until);
       next != periods.end() && next->from < window.until; ++next)
    total += std::min(next->until, window.until) - std::max(next->from, window.from);
  return total;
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
          {"utilisation_under_load", utilisation_under_load},
          {"bottleneck", bottleneck}};
}

std::string DiskUse::summary() const {
  std::string line = counted(syncs.count(), "sync");
  if (writes > 0) line = fmt::format("{}, {}", counted(writes, "write"), line);  // an application writes no records
  if (writes_lost > 0) line += fmt::format(", {} lost", counted(writes_lost, "write"));
  if (waits.count() > 0)
    line += fmt::format(" · wait about {} median, about {} p99, {} worst", rounded(waits.percentile(50)),
                        rounded(waits.percentile(99)), rounded(waits.most()));
  return line;
}

bool DiskUse::dominates_latency() const {
  return utilisation_under_load >= kDiskDominant;
}

RunCauses DiskUse::causes(bool late) const {
  const RunCause::Kind kind = dominates_latency() ? RunCause::resource : RunCause::circumstance;
  RunCauses found;
  if (!stalled.empty())
    found.push_back({fmt::format("{} blocked {} {}", disks_of(stalled),
                                 stalled.size() == 1 ? "its syncs for" : "their syncs for up to", rounded(blocked)),
                     kind,
                     {"disk_stall"}});

  const auto unstalled = [&](const std::string& name) { return std::ranges::find(stalled, name) == stalled.end(); };
  if (utilisation >= kDiskSaturated && unstalled(busiest)) {
    found.push_back({fmt::format("{}'s disk was saturated, busy for {:.0f}% of the run", busiest, utilisation * 100),
                     kind,
                     {"disk"}});
  } else if (late && dominates_latency() && unstalled(busiest_under_load)) {
    found.push_back({fmt::format("{}'s disk was syncing for {:.0f}% of the time in which work was open",
                                 busiest_under_load, utilisation_under_load * 100),
                     kind,
                     {"disk"}});
  }
  return found;
}

RunCause DiskUse::loss_cause(RunCause::Kind kind) const {
  return {fmt::format("{} lost {} unsynced write{} when the power failed", disks_of(lost_writes), writes_lost,
                      writes_lost == 1 ? "" : "s"),
          kind,
          unsafe_fsync.empty() ? CauseOptions{"power_failure", "outages"}
                               : CauseOptions{CauseOption("fsync: " + unsafe_fsync)}};
}

void DiskObserver::OneDisk::end_sync(Time at) {
  if (blocked_since) blocked += at - *blocked_since;
  if (syncing_since && !busy.empty() && busy.back().until == *syncing_since)
    busy.back().until = at;
  else if (syncing_since)
    busy.push_back({*syncing_since, at});

  blocked_since.reset();
  syncing_since.reset();
}

void DiskObserver::abandon_sync(AgentId id) {
  if (const auto disk = disks_.find(id); disk != disks_.end()) disk->second.end_sync(now_);
}

void DiskObserver::observe(const Event& event) {
  now_ = std::max(now_, event.time);
  if (event.kind == EventKind::stopped) abandon_sync(event.agent);
  if (event.kind != EventKind::emitted) return;
  observe_disk(event.agent, *event.record);
  if (fault_effect(event) == FaultEffect::crashed) abandon_sync(event.agent);
}

void DiskObserver::observe_disk(AgentId id, const Record& record) {
  dispatch_to(
      record,
      [&](const DiskWritten& written) {
        use_.writes++;
        use_.bytes_written += written.bytes;
      },
      [&](const DiskSyncStarted&) { disks_[id].syncing_since = now_; },
      [&](const DiskSynced& synced) {
        use_.writes_synced += synced.writes;
        use_.messages_held += synced.released;
        use_.syncs.add(synced.took);
        use_.waits.add(synced.waited);
        disks_[id].end_sync(now_);
      },
      [&](const DiskBlocked&) { disks_[id].blocked_since = now_; },
      [&](const DiskInterrupted& interrupted) {
        use_.writes_lost += interrupted.lost;
        use_.messages_held += interrupted.held;
        if (interrupted.lost > 0) disks_[id].lost_writes = true;
        abandon_sync(id);
      },
      [&](const DiskRecovered&) { use_.recoveries++; });
}

ResourceUse DiskObserver::busiest(const Roster& roster, TimeWindow period) const {
  ResourceUse most;
  Duration longest{};
  for (const Group& group : roster.groups())
    for (const AgentId id : group.agents) {
      const auto known = disks_.find(id);
      if (known == disks_.end()) continue;
      const OneDisk& disk = known->second;
      const Time unfinished = std::clamp(disk.syncing_since.value_or(kNever), period.from, period.until);
      const Duration busy = time_within(disk.busy, period) + (period.until - unfinished);

      if (busy <= longest) continue;
      longest = busy;
      most = {ResourceUse::Kind::disk, roster.name(id), seconds(busy) / seconds(period.until - period.from)};
    }
  return most;
}

DiskUse DiskObserver::conclude(const RunFacts& facts, Time last_event, const RunEnd& end,
                               const std::vector<TimeWindow>& loaded, const Metrics& metrics) const {
  const Time last = std::max(now_, !loaded.empty() && loaded.back().until == kNever ? end.at : last_event);
  const Duration under_load = time_within(loaded, {kStartOfRun, last});
  DiskUse use = use_;
  const ResourceUse most = busiest(facts.roster, end.measured);
  use.busiest = most.owner;
  use.utilisation = most.utilisation;

  Duration longest_under_load{};
  for (auto [id, disk] : disks_) {
    disk.end_sync(last);
    const std::string name = facts.roster.name(id);

    Duration busy_under_load{};
    for (const TimeWindow& sync : disk.busy) busy_under_load += time_within(loaded, sync);
    if (busy_under_load > longest_under_load) {
      longest_under_load = busy_under_load;
      use.busiest_under_load = name;
      use.utilisation_under_load = seconds(longest_under_load) / seconds(under_load);
    }

    if (disk.blocked > Duration::zero()) use.stalled.push_back(name);
    use.blocked = std::max(use.blocked, disk.blocked);

    if (!disk.lost_writes) continue;
    use.lost_writes.push_back(name);
    const Group& group = facts.roster.group_of(id);
    const Value* options = facts.estimate.options(group.name, group.protocol);
    const std::string_view sync_option = traits_of(ProtocolKind::kName, group.protocol).replica.sync_option;
    const Value* fsync = options ? options->find(sync_option) : nullptr;
    if (fsync && (fsync->text == "periodic" || fsync->text == "never")) use.unsafe_fsync = fsync->text;
  }

  use.bottleneck = use.utilisation >= kDiskBusy && busiest_resource(metrics, most).kind == ResourceUse::Kind::disk;
  return use;
}

}  // namespace conclave
