// Which agents can exchange messages, by the scenario's partitions, link outages, isolations and radio range. Unlike
// the CutTimeline it needs no dropped message, so it costs nothing during the run and also applies under TCP.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "observe/fault_timeline.hpp"
#include "observers/ledgers/cut_timeline.hpp"

namespace conclave {

class Stake;

/// All times must be in the past. A cut of either direction separates two agents, because replies need the way back.
class Connectivity {
 public:
  /// Borrows the timeline.
  explicit Connectivity(const FaultTimeline& faults) : faults_(faults) {}

  /// Without a schedule, only isolations are known.
  void set_schedule(std::shared_ptr<const CutSchedule> schedule) { schedule_ = std::move(schedule); }

  /// True if the two agents are separated at any time in the window.
  bool separates(AgentId one, AgentId other, TimeWindow during) const;
  bool separates_any(AgentId one, AgentRange others, TimeWindow during) const;
  bool divides(AgentRange group, TimeWindow during) const;
  /// The largest weight of running members that one of them can reach directly at the end, including its own.
  std::uint64_t most_reachable(AgentRange group, const Stake& stake, Time end) const;

 private:
  bool is_isolated(AgentId id, TimeWindow during) const;
  /// Agents with the same number have the same cuts.
  std::uint32_t side(AgentId id) const;

  const FaultTimeline& faults_;
  std::shared_ptr<const CutSchedule> schedule_;
};

/// The last nanosecond before this time.
inline TimeWindow instant_before(Time time) {
  return {time - Duration(1), time};
}

}  // namespace conclave
