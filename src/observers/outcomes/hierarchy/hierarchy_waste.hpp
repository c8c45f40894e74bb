// The effort that a hierarchy has spent beyond the work of its jobs, and the bounds with which their makespans are
// compared.
//
// Beside these figures, `profiles[].remaining` and `.roles_left` are each member's remaining capacity, by resource and
// in roles. `idle_ns` is the time in which a member could work and ran no task, and `load_distribution.busy_share` is
// the share of the workers' usable cores that tasks held.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/estimate.hpp"
#include "core/outcome.hpp"
#include "core/summary_figures.hpp"
#include "observers/outcomes/hierarchy/prediction_marks.hpp"
#include "observers/outcomes/task_executions.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {

class HierarchyWaste {
 public:
  /// Borrows what `facts` refers to.
  explicit HierarchyWaste(const RunFacts& facts) : roster_(facts.roster), estimate_(facts.estimate) {}

  static bool reads_record(const RecordType& kind);
  /// Takes the events that are emitted, delivered or dropped, and those of hosts.
  void observe(const Event& event);

  /// Returns why the upper bound that the root has predicted does not apply to this job, or an empty string if it does.
  std::string_view why_unbounded(std::uint64_t job) const;
  std::optional<Duration> lower_bound(std::uint64_t job) const;
  /// Says what has interfered with a job that has ended.
  JobInterference interference(std::uint64_t job) const;

  /// `unplaced` counts the live members without a role at the end.
  OrderedJson value(std::uint64_t unplaced, const TaskExecutions::Totals& times) const;
  void add_figures(SummaryFigures& figures, std::uint64_t unplaced, const TaskExecutions::Totals& times) const;

 private:
  struct Job {
    Time began;
    std::optional<Duration> makespan{};
    std::optional<Duration> lower{};
    std::string_view unbounded{};  ///< The first reason why the upper bound does not apply.
    /// The number of jobs that had begun with it. It is 0 if another job was open then.
    std::size_t jobs_begun = 0;
    JobInterference interference = JobInterference::fault;
    bool has_failed_tasks = false;
  };
  struct Comparison {
    std::uint64_t job = 0;
    Duration makespan{};
    Duration lower{};
    double ratio() const { return seconds(makespan) / seconds(lower); }
  };

  void follow_profiles(const Event& event);
  void on_predicted(const Event& event, std::uint64_t id, bool bounded);
  /// Records that the upper bound holds for no job that is open now.
  void void_bounds(std::string_view reason);
  bool has_layer(AgentId member, std::string_view serving) const;
  /// The finished job whose makespan is the largest multiple of its lower bound.
  std::optional<Comparison> least_efficient() const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  std::map<std::uint64_t, Job> jobs_;
  std::set<std::uint64_t> open_;
  std::set<std::uint64_t> bounded_;  ///< The open jobs whose upper bound still applies.
  bool faults_ = false;
  bool ignores_fallback_ = false;   ///< The latest prediction has ignored `fallback`.
  std::set<AgentId> falsifiers_;    ///< Byzantine members whose fault has acted on their profile
  bool has_false_profile_ = false;  ///< a root has registered one of them, so its lower bounds are unreliable
  std::set<std::pair<std::uint64_t, std::uint32_t>> started_;  ///< jobs and tasks
  std::uint64_t accusations_ = 0;
  std::uint64_t false_accusations_ = 0;
  std::uint64_t repeated_ = 0;
  std::uint64_t fallbacks_ = 0;
};

}  // namespace conclave
