// Decides which effects of the inner protocol a layer of total order must order, and passes the others on.
//
// Only messages within the group have a place in its order. Those to and from other groups pass the layer without an
// envelope, so the other group need not have the layer.
#pragma once

#include <optional>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/delivery/total/own_copies.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

class OrderIntake {
 public:
  /// A message that needs a place in the order.
  struct Submission {
    Addressees to;
    RecordPtr body;
    RecordPtr own_copy;  ///< null unless the author is a receiver
  };

  OrderIntake(AgentId self, AgentRange group) : self_(self), group_(group) {}

  /// Appends what bypasses the order to `out`, and returns the rest.
  std::optional<Submission> admit(const Effect& wanted, Outbox& out);
  /// Returns the own copies that no multicast has followed. Call it at the end of a step.
  std::vector<Submission> take_unpaired();

 private:
  /// Sends the copies for other groups. Returns the receivers within the group, unless there are only others.
  std::optional<Recipients> send_to_other_groups(const Send& send, Outbox& out) const;

  AgentId self_;
  AgentRange group_;
  AnnouncedCopies announced_;
};

}  // namespace conclave
