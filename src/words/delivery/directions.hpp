// Which groups can send messages, and which can receive them. Some options of a delivery stack belong to one end only.
// Only `traffic` declares both facts, so a group with any other protocol may send to everybody.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "core/groups/group_stack.hpp"

namespace conclave {

inline bool may_send_messages(const NetworkEstimate& estimate, const Group& group) {
  const Value* traffic = estimate.options(group.name, "traffic");
  return !traffic || estimate.load(group.agents[0]) || option_in<std::uint64_t>(traffic, "messages") != 0U ||
         option_in<Probability>(traffic, "answers") != Probability();
}

inline bool may_receive_messages(const Roster& roster, const NetworkEstimate& estimate, const Group& group) {
  return std::ranges::any_of(roster.groups(), [&](const Group& sender) {
    const Value* traffic = estimate.options(sender.name, "traffic");
    if (!traffic) return true;
    const std::string to = option_in<std::string>(traffic, "to").value_or("");
    return (to.empty() ? sender.name : to) == group.name && may_send_messages(estimate, sender);
  });
}

}  // namespace conclave
