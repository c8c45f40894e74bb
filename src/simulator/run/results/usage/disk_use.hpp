// What the disks of a run did, gathered from their events: `metrics.disk` of the results.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/event.hpp"
#include "core/options/time_window.hpp"
#include "core/results/run_cause.hpp"
#include "core/roster.hpp"
#include "core/statistics/duration_histogram.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"

namespace conclave {

struct DiskUse {
  std::uint64_t writes = 0;
  std::uint64_t bytes_written = 0;
  std::uint64_t writes_synced = 0;
  std::uint64_t writes_lost = 0;
  std::uint64_t messages_held = 0;  ///< The messages that a barrier held; a broadcast counts once.
  std::uint64_t recoveries = 0;
  DurationHistogram syncs;           ///< the time that the disk took
  DurationHistogram waits;           ///< from the first request of a sync to its end
  std::string busiest;               ///< the agent whose disk was busy longest
  double utilisation = 0;            ///< The utilisation of the busiest disk.
  bool bottleneck = false;           ///< no link or processor was used more
  std::vector<std::string> stalled;  ///< the agents whose syncs were blocked by stalls
  Duration blocked{};                ///< The longest total time for which one of them was blocked.
  std::string busiest_under_load;    ///< as `busiest`, but only while work was open
  double utilisation_under_load = 0;
  std::vector<std::string> lost_writes;  ///< The agents that lost writes.
  std::string unsafe_fsync;              ///< the `fsync` of one of them, if it is unsafe

  ResourceUse resource() const { return {ResourceUse::Kind::disk, busiest, utilisation}; }
  nlohmann::ordered_json value() const;
  /// One line for the console.
  std::string summary() const;
  /// True if one disk was syncing for most of the time in which work was open.
  bool dominates_latency() const;
  /// Evidence that a disk is why work is undone or late. A disk that is not saturated explains only `late` work.
  RunCauses causes(bool late) const;
  /// Evidence for a violation of safety. Requires lost writes.
  RunCause loss_cause(RunCause::Kind kind) const;
};

class DiskObserver final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted, EventKind::stopped}; }
  void observe(const Event& event) override;

  /// The run lasts until `last_event`, unless work is still open, which waits until `end`. `loaded` are
  /// the periods in which work was open, in order and apart. The utilisation refers to the measurement period.
  DiskUse conclude(const RunFacts& facts, Time last_event, const RunEnd& end, const std::vector<TimeWindow>& loaded,
                   const Metrics& metrics) const;
  /// Returns the busiest disk of the roster's groups.
  ResourceUse busiest(const Roster& roster, TimeWindow period) const;

 private:
  struct OneDisk {
    std::vector<TimeWindow> busy;  ///< in order and apart
    Duration blocked{};
    std::optional<Time> syncing_since;
    std::optional<Time> blocked_since;
    bool lost_writes = false;

    /// Counts the sync in progress, whether it has finished or not.
    void end_sync(Time at);
  };

  void observe_disk(AgentId id, const Record& record);
  void abandon_sync(AgentId id);

  DiskUse use_;
  std::map<AgentId, OneDisk> disks_;
  Time now_{};
};

}  // namespace conclave
