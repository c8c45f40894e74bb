// The states of a root's workers under the option `elastic`, with their timers and events.
//
//   off ──start()──► starting ──`start_up`──► ready ──idle for `keep_alive`, then stop()──► off
//
// A restart turns a worker off in any state. A worker that is off keeps its place and its heartbeats. It only
// gets no tasks, and is not paid.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "core/ids.hpp"
#include "core/outbox.hpp"
#include "core/params.hpp"
#include "core/time.hpp"
#include "words/hierarchy/epoch.hpp"

namespace conclave {

/// The option `elastic`.
struct ElasticSection {
  std::uint32_t least = 0;
  Duration start_up{};
  Duration keep_alive{};
  static const ParamTable& params();
};

class WorkerPool {
 public:
  /// The time, the root's epoch and the outbox of the present step.
  struct Step {
    Time now;
    Epoch epoch;
    Outbox& out;
  };

  explicit WorkerPool(const ElasticSection& rules) : rules_(rules) {}

  std::uint32_t least() const { return rules_.least; }
  bool has(AgentId worker) const { return workers_.contains(worker); }
  bool is_on(AgentId worker) const { return state_of(worker) != State::off; }
  bool is_ready(AgentId worker) const { return state_of(worker) == State::ready; }
  /// True if the worker has been ready and idle for `keep_alive`.
  bool has_expired(AgentId worker) const { return has(worker) && workers_.at(worker).has_expired; }
  /// The time until the worker could begin a task, if it were started now.
  Duration wait_for(AgentId worker, Time now) const;

  /// Takes in a worker, which is off unless it `is_ready` without a start. Requires a new one.
  void add(const Step& step, AgentId worker, bool is_ready);
  /// Stops and forgets the workers that have left the organisation.
  template <class Predicate>
  void remove_if(const Step& step, const Predicate& has_left) {
    for (auto each = workers_.begin(); each != workers_.end();) {
      const AgentId worker = (each++)->first;
      if (!has_left(worker)) continue;
      if (is_on(worker)) stop(step, worker);
      workers_.erase(worker);
    }
  }

  /// Requires a worker that is off.
  void start(const Step& step, AgentId worker);
  /// Requires a worker that is on.
  void stop(const Step& step, AgentId worker);
  /// Stops a worker that has restarted at this time, if it is on. Returns false if that restart was known.
  bool note_restart(const Step& step, AgentId worker, Time restarted);
  /// Says whether a ready worker is idle. Its `keep_alive` runs from the first call that says so.
  void note_idle(const Step& step, AgentId worker, bool is_idle);
  /// Takes the timers MemberTimer::kStartUp and kKeepAlive.
  void on_timer(const Step& step, TimerKey key);
  /// Sets the timers again, which were lost when the host went down.
  void restart(const Step& step) const;

 private:
  enum class State : std::uint8_t { off, starting, ready };
  struct Worker {
    State state = State::off;
    /// When its start-up or, if it is ready and idle, its `keep_alive` ends.
    std::optional<Time> due{};
    bool has_expired = false;
  };

  State state_of(AgentId worker) const { return has(worker) ? workers_.at(worker).state : State::off; }
  void set_timer(const Step& step, AgentId worker) const;
  static TimerKey timer_of(AgentId worker, State state);
  static void announce(const Step& step, AgentId worker, std::string_view state);

  ElasticSection rules_;
  std::map<AgentId, Worker> workers_;
  /// The latest restart of each agent that has reported one. It outlasts the removal of the worker.
  std::map<AgentId, Time> restarts_;
};

}  // namespace conclave
