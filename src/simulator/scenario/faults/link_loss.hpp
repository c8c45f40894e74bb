// Whether a link fault loses messages. Its rule states that once, by LinkRule::loses().
#pragma once

#include "core/component.hpp"
#include "core/link_rule.hpp"
#include "core/plain_rule.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// A link fault that holds from the start and never ends describes the network. Every other fault is an event.
inline bool is_permanent(const LinkFault& fault) {
  return fault.from == kStartOfRun && fault.until == kNever;
}

inline bool loses_messages(const LinkFault& fault, const Roster& roster) {
  return fault.rule.make({roster, Stream(0, "check")})->loses();
}

/// The share of all packets on its links that a built-in fault loses independently. A cut counts as 0.
inline double random_loss_rate(const LinkFault& fault, const Roster& roster) {
  if (fault.probability.value() >= 1 || fault.when || !fault.kinds.empty()) return 0;
  if (!find_component(LinkKind::kName, fault.rule.name)->built_in) return 0;
  const auto rule = fault.rule.make({roster, Stream(0, "check")});
  const auto* plain = dynamic_cast<const PlainRule*>(rule.get());
  return plain && plain->plainly().value_or(PlainFate{}).lost ? fault.probability.value() : 0;
}

}  // namespace conclave
