// An agent with stops, for the drivers without an engine. It applies the same Process as the engine does. Its alarms
// are ordinary timers, and its steps take no time.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <variant>

#include "core/host/process.hpp"

namespace conclave::lab {

class TimedProcess final : public Protocol {
 public:
  /// `stack` was built for this process.
  TimedProcess(std::shared_ptr<Process> process, std::unique_ptr<Protocol> stack)
      : process_(std::move(process)), stack_(std::move(stack)) {}

  /// Restarted stands for an outage of the host that ends now.
  void step(const View& view, const Input& input, Outbox& out) override;

 private:
  /// A message borrows its body, so one that waits needs a type of its own.
  struct KeptMessage {
    AgentId from;
    RecordPtr body;
  };
  using Waiting = std::variant<KeptMessage, TimerFired, Request, WorkFinished>;

  void ring_alarms(const View& view, Outbox& out);
  void set_alarms(const View& view, Outbox& out);
  void queue(const Input& input);
  /// Runs the steps that the state of the process allows.
  void work_off(const View& view, Outbox& out);
  void run(const View& view, const Input& input, Outbox& out);

  const std::shared_ptr<Process> process_;
  const std::unique_ptr<Protocol> stack_;
  std::deque<Waiting> inbox_;
  std::map<TimerKey, Time> alarms_;
  std::set<TimerKey> timers_;  ///< of the present process
  // A later process may use the key of work whose end is still to be reported, so keys are counted.
  std::multiset<WorkKey> work_;
  std::multiset<WorkKey> orphaned_work_;
};

}  // namespace conclave::lab
