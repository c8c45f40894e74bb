#include "observers/outcomes/consensus/twin_proposals.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/rival_instances.hpp"
#include "core/groups/stack.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// Bounds the memory of a long run. Honest replicas vote long before so many later slots are proposed.
constexpr std::size_t kWatchedSlotsMax = 1024;

/// Other behaviours for all families, and the twins of a client, have other purposes than rival proposals.
bool starts_second_face(const FaultInjected& fault, const Group& group) {
  if (fault.what != kTwinStarted) return false;
  if (RivalInstances::are_declared_by(fault.behaviour)) return orders_client_requests(group.protocol);
  const ComponentInfo* behaviour = find_component(BehaviourKind::kName, fault.behaviour);
  return behaviour && behaviour->family == "consensus";
}

}  // namespace

void TwinProposals::observe(const Event& event) {
  if (has_forked_) return;
  const Record& record = *event.record;
  if (const auto* fault = record.as<FaultInjected>()) on_fault(event.agent, *fault);
  if (const auto* proposed = record.as<Proposed>()) on_proposed(event.agent, *proposed);

  if (attackers_.empty() || !roster_.truthful(event.agent)) return;
  if (const auto* voted = record.as<Voted>(); voted && !has_rivals_) on_honest_vote(event.agent, *voted);
  if (const auto* certified = record.as<Certified>()) on_honest_certificate(event.agent, *certified);
  if (const auto* accused = record.as<Accused>())
    has_rivals_ = has_rivals_ || (proposals_differ_ && accused->offence == Offence::equivocation);
  if (const auto* decided = record.as<Decided>()) {
    has_forked_ = decided_.try_emplace(decided->sequence, decided->digest).first->second != decided->digest;
    if (decided_.size() > kWatchedSlotsMax) decided_.erase(decided_.begin());
  }
}

void TwinProposals::on_fault(AgentId replica, const FaultInjected& fault) {
  const bool is_twin = starts_second_face(fault, roster_.group_of(replica));
  if (!is_twin && (fault.what != "equivocated" || attackers_.contains(replica))) return;
  // A behaviour such as `collude` alters no field.
  if (!is_twin && !traits_of(BehaviourKind::kName, fault.behaviour).fault.alters_fields) return;

  has_twins_ = has_twins_ || is_twin;
  if (attackers_.insert(replica).second && is_twin == has_twins_) behaviour_ = fault.behaviour;
}

void TwinProposals::on_proposed(AgentId leader, const Proposed& proposed) {
  has_proposals_ = true;
  // A fault for whoever leads marks its replica only after the first proposal that it affects.
  if (roster_.truthful(leader) && roster_.planned_faults(leader).empty()) return;
  leaders_.insert(leader);
  const Values& values = slots_.try_emplace({proposed.sequence, proposed.view}, Values{proposed.digest}).first->second;
  proposals_differ_ = proposals_differ_ || values.proposed != proposed.digest;
  if (slots_.size() > kWatchedSlotsMax) slots_.erase(slots_.begin());
}

void TwinProposals::on_honest_vote(AgentId replica, const Voted& voted) {
  has_votes_ = true;
  const auto slot = slots_.find({voted.sequence, voted.view});
  if (slot == slots_.end() || voted.digest == Digest()) return;  // A digest of zeros is a vote for no value.

  Values& values = slot->second;
  if (values.voted.try_emplace(voted.phase, voted.digest).first->second == voted.digest) return;
  has_rivals_ = values.certified.empty();
  late_votes_ += values.late_voters.insert(replica).second;
}

void TwinProposals::on_honest_certificate(AgentId replica, const Certified& certified) {
  const auto slot = slots_.find({certified.sequence, certified.view});
  if (slot == slots_.end()) return;
  const Digest& first = slot->second.certified.try_emplace(certified.phase, certified.digest).first->second;
  if (first != certified.digest && first != Digest() && certified.digest != Digest()) has_rival_quorums_ = true;
  late_votes_ -= slot->second.late_voters.erase(replica);
}

std::optional<Advisory> TwinProposals::note() const {
  if (has_forked_) return std::nullopt;
  if (has_rival_quorums_)
    return Advisory("no_equivocation",
                    fmt::format("the `{}` replicas of `{}` got quorums for two values of one slot, but honest replicas "
                                "did not decide both. Another seed or `conclave explore` may find a fork",
                                behaviour_, roster_.group_of(*attackers_.begin()).name),
                    {{"replicas", attackers_.size()}});

  const bool has_led = std::ranges::any_of(attackers_, [&](AgentId id) { return leaders_.contains(id); });
  if (has_rivals_ || late_votes_ > 0 || (proposals_differ_ && !has_votes_)) return std::nullopt;
  if (!has_led && !(has_twins_ && has_proposals_)) return std::nullopt;

  const std::string_view reason =
      !has_led            ? "None was the leader"
      : proposals_differ_ ? "Two values were proposed, but the second one came too late"
      : has_twins_        ? "That needs requests of two clients at once, or `equivocate` with `rival_values`"
                          : "That needs `rival_values`, no `fields`, and in some protocols a "
                            "second request while the replica leads";
  return Advisory("no_equivocation",
                  fmt::format("no `{}` replica of `{}` made honest replicas choose between two valid values. {}",
                              behaviour_, roster_.group_of(*attackers_.begin()).name, reason),
                  {{"replicas", attackers_.size()}});
}

}  // namespace conclave
