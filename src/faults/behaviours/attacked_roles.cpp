// The roles that the built-in attacks need. Each role is wider than the attack's occasion: `no_show` needs an award,
// but the seed can decide who wins one, so every agent that answers a call for bids has its role.

#include "core/faults/attacked_roles.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>

#include "core/meaning.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/messages.hpp"
#include "words/delivery/messages.hpp"
#include "words/delivery/ordering_facts.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {
namespace {

template <class... Kinds>
bool is_one_of_kinds(const Record& message, AgentId, const Value&) {
  return ((message.as<Kinds>() != nullptr) || ...);
}

/// If bidding has several rounds, a ring changes no price unless it has a `share` or acts on every bid.
bool is_bid_for_ring(const Record& message, AgentId, const Value& options) {
  const auto* bid = message.as<Bid>();
  const Value* share = options.find("share");
  return bid && (bid->round == 0 || (share && share->is_scalar()));
}

bool is_from_hierarchy_member(const Record& message, AgentId, const Value&) {
  constexpr std::array kKinds{hierarchy::kProfile, hierarchy::kCharter, hierarchy::kOrder,
                              hierarchy::kResult,  hierarchy::kBeat,    hierarchy::kJoined};
  return std::ranges::count(kKinds, message.type->name) > 0;
}

bool is_from_replica(const Record& message, AgentId, const Value&) {
  const MessageRole role = message.meaning().role;
  return role == MessageRole::proposal || role == MessageRole::vote || role == MessageRole::view_change ||
         role == MessageRole::new_view;
}

bool is_from_gossip_layer(const Record& message, AgentId, const Value&) {
  return message.as<GossipEnvelope>() != nullptr || gossip_control(*message.type) != GossipControl::none;
}

bool carries_causal_counts(const Record& message, AgentId, const Value&) {
  return ordering_facts(message).has_causal_counts;
}

class NameFinder final : public FieldEditor {
 public:
  explicit NameFinder(AgentId wanted) : wanted_(wanted) {}

  void agent(std::string_view, AgentId& value) override { has_found_ = has_found_ || value == wanted_; }
  void own_signature(std::string_view name, Signature& value) override { agent(name, value.signer); }
  bool enters(const Record&) override { return !has_found_; }
  bool has_found() const { return has_found_; }

 private:
  const AgentId wanted_;
  bool has_found_ = false;
};

bool names_its_sender(const Record& message, AgentId sender, const Value&) {
  NameFinder finder(sender);
  static_cast<void>(message.type->edit(message, finder));
  return finder.has_found();
}

bool declare_attacked_roles() {
  const auto declare = [](std::initializer_list<const char*> attacks, AttackedRole role) {
    for (const char* attack : attacks) attacked_roles().emplace(attack, role);
  };

  declare({"below_specification", "false_name", "no_show", "overclaim", "shade_bids", "shill", "slow_roll", "snipe",
           "two_bids", "whitewash", "withdraw_bids"},
          {"bids", is_one_of_kinds<Bid, BidDeclined>});
  declare({"ring"}, {"bids that a ring changes; with several rounds of bidding, give it a `share`", is_bid_for_ring});
  declare({"fake_second_price", "selective_deadline"}, {"calls for bids", is_one_of_kinds<CallForBids>});
  declare({"phantom_winner", "stale_stamp"}, {"the tables of `cbba`", is_one_of_kinds<BundleTable, BundleBoard>});

  declare({"claim_and_idle", "delegate_in_cycles", "favour", "flip_flop", "hoard", "impersonate", "misreport",
           "over_claim", "report_twice", "stall"},
          {"the messages of a hierarchy's member", is_from_hierarchy_member});
  declare({"collude", "forge_view_change", "hidden_lock", "late_votes", "silent_views", "withhold_votes"},
          {"proposals or votes", is_from_replica});
  declare({"advertise_only", "no_forward"}, {"gossip", is_from_gossip_layer});

  declare({"clock_inflation", "forged_dependency"}, {"the counts of the layer `causal`", carries_causal_counts});
  declare({"early_ack", "epoch_rollback", "false_ack", "nak_storm", "replay_late", "sequence_jump", "slot_equivocation",
           "starve_window", "withhold_acks"},
          {"the messages of a reliable or ordering layer",
           is_one_of_kinds<DeliveryEnvelope, DeliveryAck, DeliveryHeld, SequencedEnvelope>});
  declare({"forge_signature"}, {"a message that names its sender", names_its_sender});
  return true;
}

const bool registered = declare_attacked_roles();

}  // namespace
}  // namespace conclave
