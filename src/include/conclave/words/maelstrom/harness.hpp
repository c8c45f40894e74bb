// The state of the test harness, which is not part of the simulated system: whether the nodes are set up, what the
// workload generator has issued, and whether the test is over. In Maelstrom all clients are threads of one process and
// share this state without messages, so faults do not affect it.
//
// Agents that use it need the exact executor (`uses_host`), whose single order of steps makes the sharing
// deterministic.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/roster.hpp"
#include "core/time.hpp"

namespace conclave {

/// Objects that are created on first use and shared by name.
class SharedObjects {
 public:
  /// Requires that a name is always used with the same type. The arguments count only the first time.
  template <class T, class... Arguments>
  T& get(const std::string& name, const Arguments&... arguments) {
    std::shared_ptr<void>& object = objects_[name];
    if (!object) object = std::make_shared<T>(arguments...);
    return *static_cast<T*>(object.get());
  }

 private:
  std::map<std::string, std::shared_ptr<void>> objects_;
};

class Harness {
 public:
  /// Returns the harness of the run with this roster, for an agent's Start. It exists as long as an agent refers to it.
  static std::shared_ptr<Harness> join(const Roster& roster, Time now);
  /// Like join(), but returns null if there is no harness. An instance that replaces a crashed one calls it in its
  /// constructor.
  static std::shared_ptr<Harness> find(const Roster& roster);

  /// Must be called in each step, so that join() can tell a new run from the previous one.
  void note_step(Time now) { started_ = started_ || now > kStartOfRun; }

  /// Keeps the clients waiting for this agent's setup. The hold expires, so an agent that crashes blocks no client.
  void hold(AgentId agent, Time until) { holds_[agent] = until; }
  void release(AgentId agent) { holds_.erase(agent); }
  bool is_held(Time now);

  /// Notes that the setup of a node has failed, so the workload must not start.
  void abort() { aborted_ = true; }
  bool aborted() const { return aborted_; }

  /// Registers a group of clients and the nodes that it tests. Can be repeated.
  void add_clients(AgentRange clients, AgentRange nodes);
  void finish(AgentId client);
  /// True if the node has clients and all clients of the run have finished.
  bool is_finished_with(AgentId node) const;

  SharedObjects& objects() { return objects_; }

 private:
  bool started_ = false;
  bool aborted_ = false;
  std::map<AgentId, Time> holds_;
  std::map<AgentId, AgentRange> tested_;  ///< The key is the first client of a group.
  std::set<AgentId> unfinished_;
  SharedObjects objects_;
};

}  // namespace conclave
