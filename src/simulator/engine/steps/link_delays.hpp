// Divides the delay of a copy among the link faults. Rules are pure functions, so they are simply asked again.
#pragma once

#include "simulator/engine/network/link_faults.hpp"

namespace conclave {

template <class Visit>
void LinkFaults::each_delay(const Record& message, const Envelope& envelope, std::uint32_t copy,
                            const Visit& visit) const {
  Fate fate;
  Duration so_far{};
  each_rule(envelope, [&](std::size_t number) {
    const Rule& rule = rules_[number];
    const bool only_loses = rule.plain && rule.plain->delay_most == Duration::zero();
    if (only_loses || !rule.scope.covers(envelope)) return;
    if (!rule.scope.takes_any_kind() && !rule.scope.covers(message, envelope)) return;
    const Befallen selected{0, rule.draws.child(index(envelope.to)).child(envelope.identity)};
    if (!rule.scope.share().hits(selected.draws.at(0))) return;

    rule.rule->judge({&selected, 1}, {&envelope, 1}, {&fate, 1});
    const Duration delay = fate.delay + fate.gap * copy;
    if (delay > so_far) visit(rule.fault->entry, delay - so_far);
    so_far = std::max(so_far, delay);
  });
}

}  // namespace conclave
