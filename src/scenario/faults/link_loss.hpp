// Whether a link fault loses messages. Its rule states that once, by LinkRule::loses().
#pragma once

#include "core/component.hpp"
#include "core/link_rule.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// Users' rules for earlier releases may state it only by a trait, so that counts too.
inline bool loses_messages(const LinkFault& fault, const Roster& roster) {
  return fault.rule.make({roster, Stream(0, "check")})->loses() ||
         traits_of(LinkKind::kName, fault.rule.name).fault.loses_messages;
}

}  // namespace conclave
