// The base of behaviours whose two instances work with the same instance of each accomplice. The accomplices are the
// other members of the group that have the same behaviour. Each side of the honest members then sees a consistent
// group, which is what f + 1 replicas need for a fork.
//
// A message between accomplices travels in an envelope that names its instance. Outside its period an agent sends
// plain messages, which both instances of an accomplice receive.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "faults/behaviours/two_instances.hpp"

namespace conclave {

class PairedInstances : public TwoInstances {
 protected:
  PairedInstances(std::string_view name, const Deployment& deployment, TimeWindow window);

  /// The members of the group that are known to have this behaviour, in ascending order. That leaves out one that gets
  /// it only if it turns out to lead.
  const std::vector<AgentId>& members() const { return members_; }
  bool has_accomplices() const { return has_accomplices_; }
  bool is_accomplice(AgentId other) const;

  void on_input(const View& view, const Input& input, Outbox& out) override;
  /// Handles a message from an agent that is no accomplice.
  virtual void hear_outsider(const View& view, const Input& message, Outbox& out) {
    TwoInstances::on_input(view, message, out);
  }

  /// Sends the message of the stepping instance to the accomplices among its receivers, and returns the others.
  std::vector<AgentId> tell_accomplices(const Send& send, Outbox& out) const;

 private:
  void hear_accomplice(const View& view, const Message& message, Outbox& out);

  const AgentId self_;
  /// The agent broadcasts values of its own, instead of ordering those of clients.
  const bool chooses_values_;
  std::vector<AgentId> members_;
  bool has_accomplices_ = false;
  std::vector<TimeWindow> periods_;  ///< The periods of all the agent's faults with this name.
};

}  // namespace conclave
