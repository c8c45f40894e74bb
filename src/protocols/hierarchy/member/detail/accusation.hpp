// An offence that a part of a member has detected. The member reports it, and removes the accused.
#pragma once

#include <string_view>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

struct MemberAccusation {
  AgentId accused = kNobody;
  /// The text for the event MemberAccused, which is part of the fingerprint. It must be a literal.
  std::string_view offence;
  /// The task that revealed the offence, if there is one.
  TaskName task{};
  LossReason reason = LossReason::lied;
};

}  // namespace conclave
