// The role that a built-in attack needs its agent to have, such as that of a bidder. A run recognises a role by the
// messages that are sent in it, so this also works for users' protocols. An attack on a group in which nobody has that
// role could not have acted with any seed.
//
// A role is wider than the attack's occasion: `no_show` needs an award, but the seed can decide who wins one, so every
// agent that answers a call for bids has its role.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/record.hpp"

namespace conclave {

struct AttackedRole {
  std::string_view messages;  ///< what is sent in this role, as in "no agent sent bids"
  /// It is asked for a message and for each one that it encloses. `options` are those of the attack.
  bool (*is_shown_by)(const Record& message, AgentId sender, const Value& options);
};

/// The roles by the names of the attacks. Write to it only before main().
inline std::map<std::string, AttackedRole, std::less<>>& attacked_roles() {
  static std::map<std::string, AttackedRole, std::less<>> roles;
  return roles;
}

/// Call it after the attack's registration. Returns true.
inline bool declare_attacked_role(std::string_view attack, const AttackedRole& role) {
  CONCLAVE_ASSERT(find_component(BehaviourKind::kName, attack) != nullptr);
  attacked_roles().emplace(attack, role);
  return true;
}

/// An `is_shown_by` for a role in which messages of these kinds are sent.
template <class... Kinds>
bool is_one_of_kinds(const Record& message, AgentId, const Value&) {
  return ((message.as<Kinds>() != nullptr) || ...);
}

}  // namespace conclave
