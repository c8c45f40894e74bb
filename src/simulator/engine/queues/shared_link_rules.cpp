// The link rules and the radio range at a receiver's card.
//
// They act before the link of the receiver's host, whether the receiver has that link to itself or not. So a copy that
// they lose takes no time of the card, a delayed one comes to it later, and the duplicates of a packet pass it too.
// A packet or a head carries the LinkRuling to its receiver, which records it. The other parts follow their head.
//
// The copies of a batch that no rule affects stay a batch, and carry no LinkRuling. So do delayed and duplicated
// packets, which take their turn with the batch. As single parcels, they would make voting under jitter 8 times as
// slow.

#include <utility>

#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/shared_links.hpp"

namespace conclave {

/// Requires that all receivers of the parcel are on one host.
void SharedLinks::enter_card(std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  const bool has_rules = simulation_.network.link_faults.any() || parcel.radio;
  if (!has_rules || parcel.is_past_rules || parcel.is_transfer()) return enter_link(slot);
  if (parcel.is_batch()) return divide_by_rules(slot);
  apply_rules(slot);
}

bool SharedLinks::is_affected(const LinkParcel& batch, std::size_t receiver) const {
  const AgentId to = batch.receivers[receiver];
  if (batch.part && !batch.part->is_head()) return detours_.contains({batch.id.from, batch.id.number, to});

  const TimeWindow leaving = batch.leaving_of_copy(receiver, colocation_);
  const LinkFaults& faults = simulation_.network.link_faults;
  if (!batch.part)
    return faults.judge(*batch.broadcast->body, batch.id.envelope(to, leaving.from, leaving.until)).lost.has_value();

  const WholeMessage& message = batch.part->message;
  const Fate fate = faults.judge(*message.body, message.id.envelope(to, leaving.until, leaving.until));
  return fate.lost || fate.delay > Duration::zero();
}

/// Takes the copies that the rules affect out of a batch. The runs of copies between them enter the card as batches.
void SharedLinks::divide_by_rules(std::uint32_t slot) {
  LinkParcel& batch = parcels_[slot];
  for (;;) {
    std::size_t spared = 0;
    while (spared < batch.receivers.size() && !is_affected(batch, spared)) spared++;
    if (spared == batch.receivers.size()) return enter_link(slot);

    if (spared > 0) {
      const std::uint32_t front = parcels_.take();
      parcels_[front] = batch.split_off(batch.receivers.first(spared), colocation_);
      enter_link(front);
    }

    const std::uint32_t single = parcels_.take();
    parcels_[single] = batch.split_off(batch.receivers.first(1), colocation_).copy_of_batch(0, colocation_);
    apply_rules(single);
    if (!batch.is_batch()) break;
  }
  release(slot);
}

void SharedLinks::apply_rules(std::uint32_t slot) {
  LinkParcel& parcel = parcels_[slot];
  const auto postpone = [](LinkParcel& postponed, Duration delay) {
    for (Duration* each : {&postponed.delay, &postponed.position, &postponed.latency_before}) *each += delay;
  };

  const Detour detour = parcel.part && !parcel.part->is_head() ? follow_head(parcel) : rule_on(parcel);
  parcel.is_past_rules = true;
  parcel.has_detour = detour.any();
  postpone(parcel, detour.delay);
  if (detour.is_lost) move_to_next_queue(simulation_.topology, parcel);

  // The duplicates of a large message begin only at its receiver's own link.
  for (std::uint32_t copy = 1; !parcel.part && copy <= parcel.ruling->fate.copies; copy++) {
    LinkParcel duplicate = parcel;
    duplicate.id.copy = copy;
    postpone(duplicate, parcel.ruling->fate.gap * copy);
    accept(std::move(duplicate));
  }

  if (detour.any()) return schedule(slot);
  enter_link(slot);
}

/// Gives a packet or a head its LinkRuling.
SharedLinks::Detour SharedLinks::rule_on(LinkParcel& parcel) {
  const TimeWindow leaving{parcel.part ? parcel.left : parcel.head, parcel.left};
  const Record& message = parcel.part ? *parcel.part->message.body : *parcel.body;
  const CopyId& id = parcel.part ? parcel.part->message.id : parcel.id;
  const Network& network = simulation_.network;
  Fate fate = network.link_faults.any()
                  ? network.link_faults.judge(message, id.envelope(parcel.to, leaving.from, leaving.until))
                  : Fate();
  const bool is_unheard = parcel.radio && parcel.radio->loss_of_first_bit(*network.mobility, parcel.to, leaving.from);
  if (parcel.lost || is_unheard) fate.copies = 0;
  parcel.ruling = {leaving, fate};

  const Detour detour{fate.delay, fate.lost || is_unheard};
  if (parcel.part && detour.any()) detours_[{id.from, id.number, parcel.to}] = detour;
  return detour;
}

/// Requires a revision or a last packet.
SharedLinks::Detour SharedLinks::follow_head(const LinkParcel& part) {
  const auto found = detours_.find({part.id.from, part.id.number, part.to});
  if (found == detours_.end()) return {};

  const Detour detour = found->second;
  if (part.part->is_last_packet()) detours_.erase(found);
  return detour;
}

}  // namespace conclave
