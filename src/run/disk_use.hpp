// What the disks of a run did, gathered from their events: `metrics.disk` of the results.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/duration_histogram.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"
#include "trace/usage.hpp"

namespace conclave {

struct DiskUse {
  std::uint64_t writes = 0;
  std::uint64_t bytes_written = 0;
  std::uint64_t writes_synced = 0;
  std::uint64_t writes_lost = 0;
  std::uint64_t messages_held = 0;  ///< by a barrier; a broadcast counts once
  std::uint64_t recoveries = 0;
  DurationHistogram syncs;   ///< the time that the disk took
  DurationHistogram waits;   ///< from the first request of a sync to its end
  std::string busiest;       ///< the agent whose disk was busy longest
  double utilisation = 0;    ///< of that disk
  bool bottleneck = false;   ///< no link or processor was used more
  std::string most_blocked;  ///< the agent whose syncs were blocked longest by stalls; empty if none was
  Duration blocked{};

  nlohmann::ordered_json value() const;
  /// One line for the console.
  std::string summary() const;
  /// Evidence that a disk is why work is undone or late.
  std::vector<std::string> causes() const;
};

class DiskObserver final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted, EventKind::stopped}; }
  void observe(const Event& event) override;

  /// Utilisation is a share of the time up to `last_event`, as for `hosts`. A stall can last until `end`.
  DiskUse conclude(const Roster& roster, Time last_event, Time end, const std::vector<HostUse>& hosts) const;

 private:
  struct OneDisk {
    Duration busy{};
    Duration blocked{};
    std::optional<Time> blocked_since;

    /// Returns how long the present sync was blocked.
    Duration unblock(Time at);
  };

  DiskUse use_;
  std::map<AgentId, OneDisk> disks_;
};

}  // namespace conclave
