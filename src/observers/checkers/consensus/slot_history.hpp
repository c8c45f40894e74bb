// The value of each slot, as the replicas within the SafetyScope have decided and executed it. The checkers of an
// instance share one history through a WorkView. Each of them stores only the values that differ from it.
#pragma once

#include <cstdint>
#include <vector>

#include "core/assert.hpp"
#include "core/checker.hpp"
#include "core/containers/packed_table.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/group_table.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class SlotHistory final : public Observer {
 public:
  struct Slot {
    ShortDigest value;                     ///< The first decision, or the first execution while there is none.
    PackedPlace decided_at{EventPlace()};  ///< Its agent is kNobody until the slot is decided.
  };
  /// What a `Decided` or `Executed` event has said about its slot.
  struct Claim {
    ShortDigest value{Digest()};
    ShortDigest value_before{Digest()};  ///< The slot had this value before the event, unless the slot is new.
    const Slot* slot = nullptr;
    bool is_first_decision = false;
  };

  explicit SlotHistory(const RunFacts& facts) : scope_(facts.roster), slots_(facts.roster) {
    const auto is_client = [](const Group& group) { return traits_of(ProtocolKind::kName, group.protocol).client; };
    std::vector<AgentId> replicas;
    for (const Group& group : facts.roster.groups())
      if (group.agents.count > 0 && !is_client(group)) replicas.push_back(group.agents.first);
    // Clients that report decisions must agree with their replicas, if it is clear which these are.
    if (replicas.size() == 1) only_slots_ = &slots_.of(replicas.front()).value;
  }

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override { return is_kind_among<Decided, Executed>(kind); }
  void observe(const Event& event) override {
    if (!scope_.covers(event.agent)) return;
    if (const auto* executed = event.record->as<Executed>()) note(event.agent, executed->sequence, executed->digest);

    const auto* decided = event.record->as<Decided>();
    if (!decided) return;
    Slot& slot = note(event.agent, decided->sequence, decided->digest);
    latest_.is_first_decision = slot.decided_at.place().agent == kNobody;
    if (latest_.is_first_decision) slot = {latest_.value, PackedPlace(event)};
  }

  /// Requires that the latest event was a decision or execution within the scope.
  const Claim& latest() const {
    CONCLAVE_ASSERT(latest_.slot);
    return latest_;
  }

 private:
  [[gnu::always_inline]] Slot& note(AgentId replica, std::uint64_t number, const Digest& digest) {
    const ShortDigest value(digest);
    PackedTable<Slot>& slots = only_slots_ ? *only_slots_ : slots_.of(replica).value;
    Slot* slot = slots.find(number);
    if (!slot) slot = slots.insert(number, {value}).first;
    latest_ = {value, slot->value, slot};
    return *slot;
  }

  const SafetyScope scope_;
  GroupTable<PackedTable<Slot>> slots_;
  PackedTable<Slot>* only_slots_ = nullptr;
  Claim latest_;
};

}  // namespace conclave
