// Decides whether a fault excuses an operation that did not succeed. A node owes a reply only while it is truthful and
// up, and a client can only receive one while it is up itself.
#pragma once

#include <map>

#include "core/checker.hpp"
#include "core/faults/agent_excuses.hpp"
#include "observe/fault_timeline.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {

class OperationFaults {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | EventKinds{EventKind::sent};

  /// Reads the run's fault timeline. Borrows what `facts` refers to.
  explicit OperationFaults(const RunFacts& facts) : roster_(&facts.roster), timeline_(facts) {}
  /// With a separate fault timeline. Borrows the roster.
  explicit OperationFaults(const Roster& roster) : roster_(&roster), timeline_(roster) {}

  void observe(const Event& event) {
    if (event.kind != EventKind::sent) {
      timeline_.observe(event);
      return;
    }
    if (event.peer != kNobody && event.record->innermost().as<NodeMessage>()) last_receiver_[event.agent] = event.peer;
  }

  /// Whether a fault excuses the client's latest operation, which was open during this period.
  bool excuses(AgentId client, TimeWindow during) const {
    const auto is_faulty = [&](AgentId agent) {
      return AgentExcuses(*roster_).for_work(agent, during, client) || timeline_.was_down(agent, during);
    };
    const auto node = last_receiver_.find(client);
    return node != last_receiver_.end() && (is_faulty(client) || is_faulty(node->second));
  }

 private:
  const Roster* roster_;
  FaultTimeline timeline_;
  std::map<AgentId, AgentId> last_receiver_;
};

}  // namespace conclave
