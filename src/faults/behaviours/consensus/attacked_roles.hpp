// The roles that the attacks on consensus protocols need.
#pragma once

#include "core/faults/attacked_roles.hpp"
#include "core/meaning.hpp"

namespace conclave {

inline bool is_from_replica(const Record& message, AgentId, const Value&) {
  const MessageRole role = message.meaning().role;
  return role == MessageRole::proposal || role == MessageRole::vote || role == MessageRole::view_change ||
         role == MessageRole::new_view;
}

inline constexpr AttackedRole kAttackedReplica{"proposals or votes", is_from_replica};

}  // namespace conclave
