// A second ordering layer inside an ordering layer.
//
// The outer layer passes a DeliveryForgotten inwards if it has carried the envelope of another ordering layer. Under a
// total order, an author may exchange no message with the receiver that has lost its state. So `sequencer` tells all
// authors, and `atomic_broadcast` makes the notice from the member's request to rejoin. An inner `fifo` or `per_key`
// that sends negative acknowledgements needs no notice, and only passes it on.
//
// Both layers continue after a restart without state. But an inner `fifo`, `per_key` or `dag` then loses a message if
// `sequencer` delivers it after a later one of the same author, which can happen under loss. After several restarts, a
// receiver can also get an earlier message after a later one, which `fifo_order` or `causal_order` reports.
#pragma once

#include <utility>

#include "core/component.hpp"
#include "core/record.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

/// Tells an ordering layer whether another one numbers the messages inside it. That layer must also learn of a receiver
/// that has lost its state, which would otherwise wait for its first number for ever. No other component is told.
class InnerOrder {
 public:
  /// Takes each message that the outer layer gets from inside, before it is wrapped.
  void note_sent(const Record& body) { exists_ = exists_ || ordering_facts(body).is_ordered; }
  bool exists() const { return exists_; }

  /// The notice for the inner layer, which lists the contents of the outer layer's envelopes. Null if there is no
  /// inner layer.
  RecordPtr notice(const DeliveryForgotten& outer) const {
    if (!exists_) return nullptr;
    DeliveryForgotten inner;
    inner.to = outer.to;
    for (const RecordPtr& envelope : outer.awaited)
      if (const Record* body = envelope->enclosed()) inner.awaited.emplace_back(envelope, body);
    return share(std::move(inner));
  }

 private:
  bool exists_ = false;
};

/// True if the agent has restarted, and the inner ordering layers of its stack get each sender's messages in order. The
/// first message from an older sender then shows where its numbers continue. To wait for that sender's declaration
/// would reorder what the outer layer has ordered. The outermost layer, which gets a DeliveryCarried, must wait.
bool restarts_with_inner_order(const Deployment& deployment);

/// True if the stack has a sequencer and a layer that retransmits. The gaps of an inner ordering layer then close by
/// themselves, and the answer to a NAK would give its message a second place in the total order.
bool has_reliable_sequencer(const Deployment& deployment);

/// A reliable layer calls this to note that a restart can lose the messages which an inner ordering layer buffers. The
/// run keeps the note only if a planned restart of the group loses state.
void note_inner_order_at_restart(const Deployment& deployment, Derivation& derivation);

}  // namespace conclave
