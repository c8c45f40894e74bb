// A multicast that also reaches its sender, as a replicated state machine needs it.
#pragma once

#include <vector>

#include "core/outbox.hpp"

namespace conclave {

struct Deployment;

/// Outbox::multicast() leaves out the sender. This type sends to every listed agent. Inside a layer of total order, the
/// sender gets its own copy at the message's place in that order. In any other stack, it gets the copy at once.
class Multicaster {
 public:
  /// For a stack without a total order.
  Multicaster() = default;
  explicit Multicaster(const Deployment& deployment);

  /// Requires ascending order without repetition.
  void send(AgentId self, std::vector<AgentId> to, RecordPtr body, Outbox& out) const;

 private:
  bool has_total_order_ = false;
};

}  // namespace conclave
