#include "simulator/engine/agents/leader_rule.hpp"

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

LeaderRule::LeaderRule(const Group& group, std::unique_ptr<const LeaderOrder> order)
    : group_(group.agents),
      order_(std::move(order)),
      by_slot_(order_ ? order_->by_slot()
                      : group.plan && traits_of(ProtocolKind::kName, group.protocol).replica.rounds_per_slot) {
  CONCLAVE_ASSERT(group_.count > 0);
}

std::optional<LeaderRule::Progress> LeaderRule::progress_of(const Meaning& meaning) const {
  const bool leads =
      meaning.role == MessageRole::proposal || meaning.role == MessageRole::new_view || meaning.phase == "heartbeat";
  if (!leads || !meaning.view) return std::nullopt;

  const std::uint64_t slot = meaning.slot.value_or(0);
  return by_slot_ ? Progress{slot, *meaning.view} : Progress{*meaning.view, slot};
}

AgentId LeaderRule::leader(Progress furthest, AgentId sender) const {
  if (!order_) return sender;
  // The sender may only have forwarded the leader's message.
  return by_slot_ ? order_->leader(furthest.second, furthest.first) : order_->leader(furthest.first, furthest.second);
}

}  // namespace conclave
