#include "protocols/gossip/sizing.hpp"

#include <algorithm>
#include <bit>

#include "core/derivation.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/offers.hpp"
#include "protocols/gossip/peers.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {
namespace {

constexpr std::uint32_t kSpareContacts = 10;
/// The id, audience, signature and tags around a message.
constexpr std::uint64_t kEnvelopeBytes = 128;

std::uint32_t log2_rounded_up(std::uint32_t value) {
  return static_cast<std::uint32_t>(std::bit_width(value - 1));
}

}  // namespace

GossipSizing::GossipSizing(const Deployment& deployment) {
  const GossipPeers peers(deployment);
  members = std::max(peers.members(), 1u);
  degree_min = degree_mean = degree_max = std::max(members - 1, 1u);

  if (!peers.overlay()) return;
  const OverlayStatistics& graph = peers.overlay()->estimate();
  degree_min = std::max(graph.degree_min, 1u);
  degree_mean = std::max(static_cast<std::uint32_t>((2 * graph.edges + members - 1) / members), 1u);
  degree_max = std::max(graph.degree_max, 1u);
  diameter = std::max(graph.diameter, 1u);
}

std::uint32_t GossipSizing::contacts() const {
  std::uint32_t logarithm = 0;
  for (std::uint64_t power = 1000; power < std::uint64_t{members} * 1000; power = power * 2718 / 1000) logarithm++;
  return logarithm + kSpareContacts;
}

std::uint32_t GossipSizing::contacts_from(std::uint32_t degree) const {
  const std::uint64_t scaled = std::uint64_t{contacts()} * std::max(degree, degree_min);
  return static_cast<std::uint32_t>((scaled + degree_min - 1) / degree_min);
}

// Doubling takes log2 n rounds. On a sparse graph, each link of the longest path waits for its turn among the links of
// its ends.
std::uint32_t GossipSizing::rounds_to_cover() const {
  const std::uint32_t along_paths = (diameter - 1) * std::min(degree_mean, contacts());
  return log2_rounded_up(members) + along_paths + contacts();
}

// The slower of doubling and the longest path dominates, and the last members need about ln n further rounds.
std::uint32_t GossipSizing::usual_rounds() const {
  const std::uint32_t logarithm = contacts() - kSpareContacts;
  const std::uint32_t along_paths = (diameter - 1) * std::min(degree_mean, contacts());
  return std::max({log2_rounded_up(members) + logarithm, along_paths, 1u}) + logarithm;
}

std::uint32_t gossip_contacts(const Deployment& deployment) {
  return GossipSizing(deployment).contacts_from(GossipPeers(deployment).size());
}

PathEstimate gossip_hop(const Deployment& deployment) {
  const GossipPeers peers(deployment);
  const AgentRange first = peers.groups().front(), last = peers.groups().back();
  const AgentRange all{first.first, index(last.first) + last.count - index(first.first)};
  return direct_estimate(deployment.estimate).between(all, all).all_at_once();
}

MessageEstimate gossip_envelope_estimate(const Deployment& deployment) {
  const GossipPeers peers(deployment);
  std::uint64_t payload = deployment.estimate.of(everyone(deployment)).payload_bytes;
  for (const AgentRange group : peers.groups()) {
    const auto plan = PublishingPlan::of(deployment.roster.group_of(group.first), deployment.estimate);
    if (plan && plan->messages > 0) payload = std::max(payload, plan->payload.bytes);
  }
  return {.bytes = payload + kEnvelopeBytes, .signatures = 1};
}

GossipLoad gossip_load(const Deployment& deployment, Duration window) {
  __extension__ using Wide = unsigned __int128;
  std::uint64_t messages = 0;
  Wide bytes = 0;
  const auto add = [&](std::uint64_t count, std::uint64_t payload) {
    messages += count;
    bytes += Wide{count} * payload;
  };

  const GossipPeers peers(deployment);
  for (const AgentRange group : peers.groups()) {
    if (const auto plan = PublishingPlan::of(deployment.roster.group_of(group.first), deployment.estimate))
      add(plan->due_by(plan->due(0) + window), plan->payload.bytes);
    if (const OfferedLoad* load = offered_load(deployment.estimate, group))
      add(load->most_within(window), load->mean_payload_bytes());
  }

  if (messages == 0) return {};
  const auto mean = static_cast<std::uint64_t>(bytes / messages);
  const MessageEstimate envelope{.bytes = mean + kEnvelopeBytes, .signatures = 1};
  const PathEstimate hop = gossip_hop(deployment);
  return {.busy = hop.fan_in(envelope, messages) - hop.fan_in(envelope, 1), .mean_payload_bytes = mean};
}

std::optional<Time> last_planned_publication(const Deployment& deployment) {
  const GossipPeers peers(deployment);
  Time last = kStartOfRun;
  for (const AgentRange group : peers.groups()) {
    const auto plan = PublishingPlan::of(deployment.roster.group_of(group.first), deployment.estimate);
    if (!plan) return std::nullopt;
    if (plan->messages > 0) last = std::max(last, plan->due(plan->messages - 1));
    if (const OfferedLoad* load = offered_load(deployment.estimate, group)) last = std::max(last, load->last_offer());
  }
  return last;
}

}  // namespace conclave
