// How `fifo` and `per_key` free settled lanes, when a reliable layer is directly outside them.
//
//   sender, with many lanes to this receiver                 receiver
//     | the reliable layer lists what it still awaits            |
//     | frees all other lanes, and begins generation g           |
//     |-- release(g, the lanes that stay open) ----------------->|  frees the older lanes that are not listed
//     |-- envelope(freed lane, first number of g) -------------->|  the lane begins again
//
// Order: a sender frees a lane only if each of its messages was delivered or given up, so the next one has nothing to
// wait for. A number names the generation in which its lane began. So the receiver knows where the lane begins, even if
// the release or the lane's first message is late.
//
// At most once: the numbers of a lane only grow, so a receiver that has the lane rejects an old copy as ever. It has
// all lanes that the latest release lists, so an unknown lane from before that release is one that it has freed.
//
// A release is not retransmitted, because it only saves memory, and the next one includes it.
//
// A sender frees its settled lanes after 256 new ones for a receiver, or more under a backlog, also on its disk. After
// its g-th release, a new or freed lane numbers its messages from g * 10^12 + 1. The order checkers keep only the
// hashes of settled conversations.

#include <algorithm>
#include <vector>

#include "protocols/delivery/ordered/sequenced_layer.hpp"

namespace conclave {
namespace {

/// The sorted lanes that still have a message, a declaration or an unskipped dead letter.
std::vector<std::uint32_t> lanes_with_awaited(const DeliveryAwaited& report) {
  std::vector<std::uint32_t> lanes;
  for (const RecordPtr& body : report.awaited) {
    if (const auto* envelope = body->as<SequencedEnvelope>()) lanes.push_back(envelope->lane);
    if (const auto* skip = body->as<SequencedSkip>()) lanes.push_back(skip->lane);
    if (const auto* discard = body->as<SequencedDiscard>()) lanes.push_back(discard->lane);
    if (const auto* gap = body->as<DeliveryGap>()) lanes.push_back(gap->lane);
  }
  std::ranges::sort(lanes);
  return lanes;
}

}  // namespace

void SequencedLayer::list_crowded(std::vector<AgentId>& receivers) const {
  receivers.insert(receivers.end(), sent_lanes_.crowded().begin(), sent_lanes_.crowded().end());
}

/// Frees the settled lanes to one receiver, and tells it so.
void SequencedLayer::on_awaited(const View& view, const DeliveryAwaited& report, Outbox& out) {
  const std::vector<std::uint32_t> unsettled = lanes_with_awaited(report);
  SequencedRelease release;
  const auto free_if_settled = [&](std::uint32_t lane) {
    const Lane name{report.to, lane};
    if (std::ranges::binary_search(unsettled, lane) || declarations_.is_pending(name)) {
      release.open.push_back({lane, generation_of(outgoing_.find(packed(name))->last)});
      return false;
    }

    outgoing_.erase(packed(name));
    declarations_.forget(name);
    positions_.erase(view.self, StoredSet::numbered, name.first, lane, out);
    return true;
  };
  if (!sent_lanes_.sweep(report.to, report.awaited.size(), free_if_settled)) return;

  release.epoch = epoch_;
  release.generation = sent_lanes_.generation();
  positions_.store(view.self, {StoredSet::generations, view.self, 0, epoch_, 0, release.generation}, out);
  out.send(report.to, share(std::move(release)));
}

void SequencedLayer::on_release(const View& view, AgentId from, const SequencedRelease& release, Outbox& out) {
  const ReceivedLanes::Age floor{release.epoch, release.generation};
  if (floor <= received_lanes_.floor(from)) return;

  // An open lane must be known from now on, even if none of its messages has arrived.
  std::vector<std::uint32_t> open;
  for (const auto& [lane, generation] : release.open) {
    const Lane name{from, lane};
    const ReceivedLanes::Age age{release.epoch, generation};
    if (lane == 0 || age >= floor || !renew(view.self, name, incoming_of(name, release.epoch), age, out)) continue;

    open.push_back(lane);
    const std::uint64_t first = first_number_of(generation);
    positions_.store(view.self, {StoredSet::passed, from, lane, release.epoch, first - 1, first}, out);
  }
  std::ranges::sort(open);

  positions_.store(view.self, {StoredSet::released, from, 0, release.epoch, 0, release.generation}, out);
  received_lanes_.raise_floor(from, floor, [&](std::uint32_t lane) {
    const Lane name{from, lane};
    Incoming& incoming = *incoming_.find(packed(name));
    if (incoming.age() >= floor || std::ranges::binary_search(open, lane)) return false;

    abandon_gap(view.self, name, incoming, out);
    incoming_.erase(packed(name));
    positions_.erase(view.self, StoredSet::passed, from, lane, out);
    return true;
  });
}

/// Begins the lane again if its sender has done so. Returns false if the lane is already past this age.
bool SequencedLayer::renew(AgentId self, const Lane& name, Incoming& lane, const ReceivedLanes::Age& age, Outbox& out) {
  if (age <= lane.age()) return age == lane.age();
  abandon_gap(self, name, lane, out);
  lane = Incoming{.epoch = age.first, .expected = first_number_of(age.second)};
  return true;
}

/// Drops what a lane holds of a numbering that is over. Its sender no longer awaits any of it.
void SequencedLayer::abandon_gap(AgentId self, const Lane& name, Incoming& lane, Outbox& out) {
  if (!lane.has_gap()) return;
  for (const auto& [sequence, held] : gaps_.at(name).held) turns_.had(self, held.ticket, out);
  close_gap(name, lane);
}

}  // namespace conclave
