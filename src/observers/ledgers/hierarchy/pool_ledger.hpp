// When the workers of elastic hierarchies were on and ready, as their roots have announced it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/checker.hpp"
#include "core/time.hpp"
#include "core/value.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/pool_events.hpp"

namespace conclave {

struct PoolTimes {
  Duration start_up{};
  Duration keep_alive{};
};

/// Returns nothing unless the members' options, which may be null, have `elastic`.
std::optional<PoolTimes> pool_times_in(const Value* member_options);

class PoolLedger {
 public:
  explicit PoolLedger(const RunFacts& facts);

  static bool reads_record(const RecordType& kind);
  /// Takes emitted events.
  void observe(const Event& event);

  /// True if the member's group has `elastic`.
  bool is_elastic(AgentId member) const { return pools_.contains(roster_.group_of(member).agents.first); }
  /// True if an elastic group has had an organisation.
  bool is_used() const;
  std::uint64_t starts() const { return starts_; }
  /// The periods from each request for the worker's start until it was off. The last may end at kNever.
  std::vector<TimeWindow> periods_on(AgentId worker) const;
  /// The sum of all workers' periods. Those that never stop count until their pool is at rest, or else until `end`.
  Duration paid_time(Time end, bool has_open_jobs) const;
  /// One worker's part of that time. Requires that its group has `elastic`.
  std::vector<TimeWindow> paid_periods(AgentId worker, Time end, bool has_open_jobs) const;
  /// True if the worker has been ready at some time since the job first began.
  bool was_ready_for(AgentId worker, std::uint64_t job) const;
  /// The time by which all workers that can stop should have done so, if no further task comes. It is kStartOfRun if
  /// they have.
  Time rest_due() const;

 private:
  struct Pool {
    AgentRange members;
    PoolTimes times;
    std::uint32_t least = 0;
    std::uint64_t term = 0;  ///< The latest term whose root has had its workers, or 0.
    bool is_first_term = true;
    std::set<AgentId> on{};
    Time last_activity = kStartOfRun;  ///< The latest change of the pool, or end of a task.
    /// When a root of a later term was last elected.
    std::optional<Time> election{};
    /// The workers that were on when this term began, and about which its root has said nothing yet.
    std::set<AgentId> handed_over{};
  };
  struct Worker {
    std::vector<TimeWindow> periods;
    bool is_ready = false;
    std::optional<Time> last_ready;
  };

  void begin_term(Pool& pool, std::uint64_t term, Time now);
  void on_changed(Pool& pool, const PoolChanged& change, Time now);
  void turn_off(Pool& pool, AgentId worker, Time now);

  const Roster& roster_;
  std::map<AgentId, Pool> pools_;  ///< The key is the group's first agent.
  std::map<AgentId, Worker> workers_;
  std::map<std::uint64_t, Time> job_beginnings_;
  std::uint64_t starts_ = 0;
};

}  // namespace conclave
