// What moves a simulation. Two executors give one result: `exact` has one global queue, `windowed` runs each agent
// alone for as long as nobody could have told it anything.
#pragma once

#include <functional>
#include <vector>

#include "simulator/engine/network/trunk_loads.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/world_request.hpp"

namespace conclave {

/// Called now and then with the simulated time; true ends the run early.
using Poll = std::function<bool(Time)>;

class Executor {
 public:
  virtual ~Executor() = default;

  /// Handles everything up to and including `horizon`, or until SimGrid is wanted: then requests() is not empty and
  /// now() is the instant.
  virtual void run_until(Time horizon) = 0;
  /// What was asked for under this ticket has ended. A computation has not done `flops_left`, and a flow has not
  /// carried so many bytes.
  virtual void finished(Ticket ticket, Time at, bool completed, std::uint64_t flops_left) = 0;
  /// Called once when the run is over, before the agents' statistics are read.
  virtual void conclude() {}
  virtual Time now() const = 0;
  virtual bool interrupted() const = 0;
  /// True if a computation or a flow of an agent has not ended within the run.
  virtual bool has_activities() const { return false; }
  /// Time of the last event that did anything.
  virtual Time last_event() const = 0;
  /// Of all messages so far.
  virtual const TrunkLoads& trunk_loads() = 0;
  /// To be carried out at now(), in order, and cleared.
  std::vector<WorldRequest>& requests() { return requests_; }

 protected:
  std::vector<WorldRequest> requests_;
};

/// The last event of a run that is over, or its end if a computation or a flow was still in progress then.
inline Time end_of_activity(const Ending& ending, const Executor& executor) {
  const bool unfinished = executor.has_activities() && !executor.interrupted();
  return unfinished ? std::max(executor.last_event(), ending.last_instant()) : executor.last_event();
}

}  // namespace conclave
