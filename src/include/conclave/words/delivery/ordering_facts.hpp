// What a message of an ordering layer declares about itself, so that other layers and faults need not know its kind:
//
//   void describe_ordering(OrderingFacts& facts) const { facts.is_ordered = true; }
#pragma once

#include <cstdint>
#include <span>

#include "core/record.hpp"

namespace conclave {

struct OrderingFacts {
  /// The place of a message among those of one sender to one receiver. It lets a sender follow the gaps that its dead
  /// letters leave.
  struct Place {
    std::uint64_t epoch = 0;
    std::uint32_t lane = 0;
    std::uint64_t sequence = 0;                    ///< Numbers begin at 1, so 0 means that the message has no place.
    std::uint64_t requires_up_to = 0;              ///< The message waits for all numbers of its lane up to this one.
    std::span<const std::uint64_t> requires_also;  ///< It waits for these too. The span borrows from the message.
  };

  /// The message is an envelope of an ordering layer, which must then be told about a reliable layer around it.
  bool is_ordered = false;
  /// The ordering layer must learn of the message's delivery without delay.
  bool needs_confirmation = false;
  /// The message only says what has become of others. Receivers may wait for it, so a full buffer does not reject it.
  bool is_declaration = false;
  /// The message counts its causal predecessors, in the form of CausalCounts.
  bool has_causal_counts = false;
  Place place;
};

/// Returns the default facts if the message's kind declares none.
inline OrderingFacts ordering_facts(const Record& message) {
  OrderingFacts facts;
  if (message.type->describe_ordering) message.type->describe_ordering(message, facts);
  return facts;
}

}  // namespace conclave
