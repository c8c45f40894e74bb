// Lets an ordering layer report the messages that it buffers to the reliable layer around it.
//
// A message that does not fit into the ordering layer's `buffer` is refused, and is sent again as the receiver delivers
// earlier ones. These copies count as retransmissions, and so do those of buffered messages that a receiver has lost.
// They use up neither `attempts` nor `budget`.
//
// Any layer between the two also sees their messages to each other, such as `declaration_refused`, and must pass them
// on.
#pragma once

#include <cstdint>

#include "core/outbox.hpp"
#include "protocols/delivery/declarations.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

class Turns {
 public:
  /// Returns true if `body` is the reliable layer's DeliveryCarried or its report of a refusal, which concern no
  /// component further inside. No reports are sent until a DeliveryCarried has arrived.
  bool hear(const Record& body) {
    const auto* carried = body.as<DeliveryCarried>();
    carried_ = carried_ || carried;
    confirmed_ = confirmed_ || (carried && carried->confirms);
    return carried || refusal_in(body);
  }
  bool carried() const { return carried_; }
  /// True if the reliable layer notifies the sender of each delivery.
  bool confirmed() const { return confirmed_; }

  /// Reports that the current message is buffered. Returns a ticket to pass to had() when it leaves the buffer.
  std::uint64_t wait(AgentId self, Outbox& out) {
    tell(self, true, ++last_, out);
    return last_;
  }
  void had(AgentId self, std::uint64_t ticket, Outbox& out) const { tell(self, false, ticket, out); }

 private:
  void tell(AgentId self, bool waits, std::uint64_t ticket, Outbox& out) const {
    if (!carried_) return;
    DeliveryTurn turn;
    turn.waits = waits;
    turn.ticket = ticket;
    out.send(self, share(std::move(turn)));
  }

  bool carried_ = false;
  bool confirmed_ = false;
  std::uint64_t last_ = 0;
};

}  // namespace conclave
