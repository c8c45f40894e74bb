// Which groups send each message only once, so that a copy which misses its receiver is lost for good.
#pragma once

#include <algorithm>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

inline bool transmits_once(const NetworkEstimate& estimate, const Group& group) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
  if (!protocol || !estimate.options(group.name, group.protocol)) return false;  // The stack is not known.

  const auto names_messages = [](const ComponentInfo* info) {
    return info->traits.delivery.retransmissions == Retransmissions::none && info->traits.serves == kMessagesWork;
  };
  // An ordering layer can ask for a missing message.
  const auto never_repeats = [](const ComponentInfo* layer) {
    return layer->traits.delivery.retransmissions == Retransmissions::none;
  };

  const auto layers = stack_layers(estimate, group);
  return (names_messages(protocol) || std::ranges::any_of(layers, names_messages)) &&
         std::ranges::all_of(layers, never_repeats);
}

}  // namespace conclave
