#include "protocols/hierarchy/bundles/profile_relay.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"

namespace conclave {

void ProfileRelay::declare(const View& view, RecordPtr profile, bool answers_roll_call, std::uint32_t layer,
                           Outbox& out) {
  CONCLAVE_ASSERT(relays_for(view.self));
  if (has_tried_collector_ || answers_roll_call) {
    const Duration turn = repeated(rules_.handling, 4 * std::uint64_t{rules_.members.rank(view.self)});
    if (!pending_) out.set_timer({.name = MemberTimer::kProfileTurn, .layer = layer}, turn);
    pending_ = std::move(profile);
    return;
  }

  has_tried_collector_ = true;
  const RecordPtr envelope =
      view.crypto.sign(HierarchyRelayed{.author = view.self, .sent = view.now, .body = std::move(profile)});
  if (collector_of(view.self) == view.self) return collect(view, view.self, envelope, layer, out);
  out.send(collector_of(view.self), envelope);
}

void ProfileRelay::on_turn(Outbox& out) {
  if (pending_) send_to_electors(std::exchange(pending_, nullptr), out);
}

void ProfileRelay::note_placed() {
  has_tried_collector_ = false;
  pending_ = nullptr;
}

void ProfileRelay::collect(const View& view, AgentId from, const RecordPtr& envelope, std::uint32_t layer,
                           Outbox& out) {
  if (rules_.block == 0 || envelope->as<HierarchyRelayed>()->author != from || collector_of(from) != view.self) return;

  // The collector needs one input for each profile of its block, and a margin for its other inputs.
  const Duration collection = repeated(rules_.handling, rules_.block + 2) + rules_.latency;
  if (collected_.empty()) out.set_timer({.name = MemberTimer::kCollection, .layer = layer}, collection);
  collected_[from] = envelope;
}

std::vector<RecordPtr> ProfileRelay::end_collection(Outbox& out) {
  std::vector<RecordPtr> envelopes;
  for (auto& [author, envelope] : std::exchange(collected_, {})) envelopes.push_back(std::move(envelope));
  // Even a single envelope travels in a bundle, by which a receiver knows that it has been collected.
  if (!envelopes.empty()) send_to_electors(share(HierarchyBundle{.entries = envelopes}), out);
  return envelopes;
}

bool ProfileRelay::accepts(const View& view, const HierarchyRelayed& envelope) {
  if (!is_elector(view.self) || !rules_.members.contains(envelope.author)) return false;
  if (!view.crypto.verify(envelope, envelope.author)) return false;

  // A replayed profile would make the root believe that its author has lost its place.
  const auto [last, is_first] = accepted_.try_emplace(envelope.author, envelope.sent);
  if (!is_first && envelope.sent <= last->second) return false;
  last->second = envelope.sent;
  return true;
}

void ProfileRelay::restart() {
  pending_ = nullptr;
  collected_.clear();
}

AgentId ProfileRelay::collector_of(AgentId member) const {
  const std::uint32_t next_block = (rules_.members.rank(member) / rules_.block + 1) * rules_.block;
  return rules_.members[std::min(next_block, rules_.members.count) - 1];
}

void ProfileRelay::send_to_electors(RecordPtr message, Outbox& out) const {
  out.broadcast({rules_.members.first, rules_.electors}, std::move(message));
}

}  // namespace conclave
