// The messages that the network has lost, or that a behaviour has withheld or changed, and the faults that have stopped
// or slowed agents. They stand beside the waits of a path.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "simulator/run/waits/path_segment.hpp"

namespace conclave {

struct MessageLoss {
  Time time;
  AgentId from{};
  AgentId to{};  ///< It is kNobody if a behaviour has withheld a broadcast.
  /// The sender's number of the message. If the message was never sent, it is the number of the event that says so.
  std::uint64_t number = 0;
  bool was_sent = true;
  Circumstance circumstance;
};

class LossLog {
 public:
  /// Takes a `dropped` event, or an emitted one.
  void observe(const Event& event);

  /// The losses in the order of time. Each agent has at most one in each kLossSpacing.
  std::span<const MessageLoss> losses() const { return losses_; }
  /// Returns the entry of the fault that last did this to the agent up to that time, or kNoFaultEntry.
  std::uint32_t fault_behind(Circumstance::What what, AgentId agent, Time time) const;

 private:
  void add(AgentId reporter, const MessageLoss& loss);
  void note_state(Circumstance::What what, const Event& event, std::uint32_t fault);

  std::vector<MessageLoss> losses_;
  std::vector<Time> next_kept_;  ///< The index is the agent.
  /// The times at which another fault than before has put an agent into a state.
  std::map<std::pair<AgentId, Circumstance::What>, std::vector<std::pair<Time, std::uint32_t>>> states_;
};

}  // namespace conclave
