// The delay that a job suffers from the others in a stream.
//
// The work that is queued ahead is only a part of it. While a job waits for predecessors, tasks of later jobs fill the
// workers' windows, and each of its stages then queues behind them. So the root simulates its own dispatching, with the
// open jobs and with those that it expects to arrive meanwhile. It expects the recent jobs again, at their recent rate.
//
// It simulates twice, with the job alone and with the others, and adds the difference to the forecast for the job
// alone, which models the levels and the data. The last jobs of a stream are predicted to meet successors that never
// come. A factor learned from past errors would be right only for the median job, and would carry the delays of a fault
// into later predictions. Letting older jobs overtake at the workers would not help, because a running task would still
// block.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "protocols/hierarchy/root/detail/job_table.hpp"
#include "protocols/hierarchy/root/ledger.hpp"
#include "protocols/hierarchy/root/prediction.hpp"
#include "protocols/hierarchy/root/timetable.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"

namespace conclave {

/// The root's state when a job begins.
struct StreamState {
  const JobTable& jobs;
  const Timetable& timetable;
  const std::map<TaskName, AssignmentProgress>& progress;
  /// The organisation, with the speeds of its workers.
  const std::vector<OrgNode>& nodes;
  const PredictionFacts& facts;
};

struct JobArrival {
  Time at;
  AgentId owner;
  HierarchyJobPtr job;
  JobOrder order;
  std::vector<Duration> urgencies;
  /// The turn of each written task, less the lowest of these turns.
  std::vector<std::uint64_t> turns;
  /// The planned worker of each task. Empty unless a static schedule applies that outlasts further arrivals.
  std::vector<AgentId> workers{};
  /// The worker_order() of the schedule from which `workers` comes.
  std::vector<std::uint32_t> follows{};
};

class StreamForecast {
 public:
  /// Requires that the job is in the timetable.
  void note_arrival(Time now, const TaskLedger& ledger, const Timetable& timetable, JobOrder order,
                    const JobSchedule& plan);

  /// Returns by how much the job that has just arrived will take longer than alone. Tasks of lower priorities are left
  /// out. Returns nothing if only the work ahead of the job can delay it, or if the simulation would be too long.
  std::optional<Duration> delay(const StreamState& state) const;

 private:
  /// The latest arrivals, with the oldest first.
  std::deque<JobArrival> recent_;
};

}  // namespace conclave
