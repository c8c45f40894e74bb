// Liars who choose whom to tell: a behaviour says for each message who must not have it.
#pragma once

#include <vector>

#include "core/behaviour.hpp"
#include "faults/behaviours/named_agents.hpp"

namespace conclave {

class Selective : public Behaviour {
 protected:
  using Behaviour::Behaviour;

  /// Whether the receiver must not have this message. It is also asked about the agent's own statements, such as its
  /// votes, inside a message without a role.
  virtual bool withholds(const View& view, const Record& message, AgentId receiver) = 0;

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
};

}  // namespace conclave
