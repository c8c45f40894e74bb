#include "protocols/gossip/round_layer.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/clock.hpp"
#include "core/estimates/message_flows.hpp"
#include "protocols/gossip/sizing.hpp"
#include "words/gossip/events.hpp"

namespace conclave {
namespace {

/// `seen_ttl`, or twice the longest time for which a message should be spreading.
Duration longest_spreading(const RoundOptions& options, const Deployment& deployment) {
  const GossipSizing sizing(deployment);
  const std::uint64_t offered = std::max(options.rounds.value_or(0), sizing.contacts_from(sizing.degree_max));
  return std::max(options.seen_ttl, repeated(options.round, 2 * (offered + sizing.rounds_to_cover())));
}

}  // namespace

void derive_round(RoundOptions& options, Duration exchange, Derivation& derivation) {
  derivation.at_least("round", options.round, repeated(exchange, 2), exchange, "one exchange takes that long");
}

void derive_round_buffer(RoundOptions& options, const Deployment& deployment, const Derivation& derivation) {
  derive_buffer("buffer", options.buffer, UINT32_MAX, deployment, derivation);
}

// The options may not have been derived yet.
RelayProfile round_relay_profile(const RoundOptions& options, const Deployment& deployment, Duration exchange,
                                 std::uint32_t copies, std::uint32_t directions) {
  // The latency of a hop is part of its round, and the relayed path adds it again.
  const Duration round = std::max(options.round, repeated(exchange, 2));
  return {.hops = (GossipSizing(deployment).usual_rounds() + directions - 1) / directions,
          .copies = copies,
          .hop_delay = round - std::min(round, gossip_hop(deployment).worst)};
}

RoundLayer::RoundLayer(const RoundOptions& options, const Deployment& deployment)
    : Dissemination(options, deployment),
      round_(options.round),
      age_max_(longest_spreading(options, deployment)),
      buffer_(options.buffer) {}

void RoundLayer::on_start(const View& view, Outbox& out) {
  waiting_ = false;
  await_round(view, out);
}

void RoundLayer::spread(const View& view, AgentId, const GossipCopy& copy, Outbox& out) {
  // True time models an age field that each hop would add to, and that no clock fault would distort for long.
  const auto published_after =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, nanoseconds(true_time(view) - age_max_)));
  if (peers().size() == 0 || id_of(copy).sequence < published_after) return;

  if (active_.size() == buffer_) {
    GossipEvicted evicted;
    evicted.id = active_.begin()->first;
    out.emit(std::move(evicted));
    active_.erase(active_.begin());
  }

  active_.emplace(id_of(copy), Active{.copy = copy, .arrived = round_of(view), .rounds_left = rounds_});
  await_round(view, out);
}

void RoundLayer::on_timer(const View& view, TimerKey, Outbox& out) {
  waiting_ = false;
  if (!congested(view)) {
    for (auto entry = active_.begin(); entry != active_.end();) {
      Active& message = entry->second;
      const bool expired = message.rounds_left == 0;
      if (!expired && passes_on(view, message)) message.rounds_left--;
      entry = expired ? active_.erase(entry) : std::next(entry);
    }
    on_round(view, out);
  }
  await_round(view, out);
}

void RoundLayer::await_round(const View& view, Outbox& out) {
  if (waiting_ || peers().size() == 0 || (active_.empty() && !polls(view))) return;
  waiting_ = true;
  out.set_timer(timer(0), Time(round_ * (round_of(view) + 1)) - view.now);
}

}  // namespace conclave
