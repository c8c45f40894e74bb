// The roles that the attacks on hierarchies need.
#pragma once

#include <algorithm>
#include <array>

#include "core/faults/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {

inline bool is_from_hierarchy_member(const Record& message, AgentId, const Value&) {
  constexpr std::array kKinds{hierarchy::kProfile, hierarchy::kCharter, hierarchy::kOrder,
                              hierarchy::kResult,  hierarchy::kBeat,    hierarchy::kJoined};
  return std::ranges::count(kKinds, message.type->name) > 0;
}

inline constexpr AttackedRole kAttackedMember{"the messages of a hierarchy's member", is_from_hierarchy_member};

}  // namespace conclave
