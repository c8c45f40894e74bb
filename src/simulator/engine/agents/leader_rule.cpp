#include "simulator/engine/agents/leader_rule.hpp"

#include <tuple>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/groups/leader_events.hpp"
#include "core/roster.hpp"

namespace conclave {

bool LeaderSign::outranks(const std::optional<LeaderSign>& other) const {
  return !other || std::tie(is_message, progress, other->agent) > std::tie(other->is_message, other->progress, agent);
}

LeaderRule::LeaderRule(const Group& group, std::unique_ptr<const LeaderOrder> order, AgentId coordinator)
    : group_(group.agents),
      order_(std::move(order)),
      coordinator_(coordinator),
      by_slot_(order_ ? order_->by_slot()
                      : group.plan && traits_of(ProtocolKind::kName, group.protocol).replica.rounds_per_slot) {
  CONCLAVE_ASSERT(group_.count > 0 && (coordinator == kNobody || group_.contains(coordinator)));
}

std::optional<LeaderSign> LeaderRule::sign_in(AgentId member, const Effect& effect) const {
  if (const auto* emit = std::get_if<Emit>(&effect)) {
    for (const LeaderEventReader read : leader_event_readers())
      if (const std::optional<AnnouncedLeader> named = read(*emit->event); named && group_.contains(named->leader))
        return LeaderSign{false, {named->view, 0}, named->leader};
  }

  const auto* send = std::get_if<Send>(&effect);
  if (!send) return std::nullopt;
  const Meaning meaning = send->body->meaning();
  const bool leads =
      meaning.role == MessageRole::proposal || meaning.role == MessageRole::new_view || meaning.phase == "heartbeat";
  if (!leads || !meaning.view) return std::nullopt;

  const std::uint64_t slot = meaning.slot.value_or(0);
  return LeaderSign{true, by_slot_ ? std::pair(slot, *meaning.view) : std::pair(*meaning.view, slot), member};
}

AgentId LeaderRule::leader(const std::optional<LeaderSign>& best) const {
  if (!best) return coordinator_;
  if (!order_ || !best->is_message) return best->agent;

  // The sender may only have forwarded the leader's message.
  const auto [first, second] = best->progress;
  return by_slot_ ? order_->leader(second, first) : order_->leader(first, second);
}

}  // namespace conclave
