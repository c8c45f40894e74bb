#include "protocols/gossipsub/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "core/derivation.hpp"
#include "core/estimates/message_flows.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kMeshDegreeMax = 1000;
constexpr std::uint32_t kCacheHeartbeatsMax = 10'000;
/// The envelope, the publication and their signatures.
constexpr std::uint64_t kGossipSubEnvelopeBytes = 256;
/// The defaults of go-libp2p-pubsub: the outbound queue of a peer, and the concurrent validations of a topic.
constexpr std::uint32_t kLibp2pOutboundQueue = 32;
constexpr std::uint32_t kLibp2pValidations = 1024;

void fit_degrees(GossipSubOptions& options, const Derivation& derivation) {
  if (!derivation.given("d")) {
    if (derivation.given("d_out")) options.d = std::max(options.d, 2 * options.d_out);
    if (derivation.given("d_low")) options.d = std::max(options.d, options.d_low);
    if (derivation.given("d_high")) options.d = std::min(options.d, options.d_high);
  }

  if (!derivation.given("d_high")) options.d_high = std::max(options.d_high, options.d + options.d / 2);
  if (!derivation.given("d_low")) {
    options.d_low = std::min(options.d_low, options.d - options.d / 3);
    if (derivation.given("d_out") && options.d_out > 0) options.d_low = std::max(options.d_low, options.d_out + 1);
  }

  if (!derivation.given("d_out"))
    options.d_out = std::min({options.d_out, options.d / 2, std::max(options.d_low, 1u) - 1});
  if (!derivation.given("d_lazy")) options.d_lazy = std::max(options.d, 1u);
}

void fit_cache(GossipSubOptions& options, const Derivation& derivation) {
  if (!derivation.given("mcache_gossip")) options.mcache_gossip = std::min(options.mcache_gossip, options.mcache_len);
  if (!derivation.given("mcache_len"))
    options.mcache_len = std::max(options.mcache_len, std::min(options.mcache_gossip + 2, kCacheHeartbeatsMax));
}

std::uint64_t largest_payload(const Deployment& deployment) {
  std::uint64_t bytes = deployment.estimate.of(everyone(deployment)).payload_bytes;
  for (const Group& group : deployment.roster.groups())
    if (const auto plan = PublishingPlan::of(group, deployment.estimate); plan && plan->messages > 0)
      bytes = std::max(bytes, plan->payload.bytes);
  return bytes;
}

/// The hops in which a tree with this many children per node reaches `members` nodes.
std::uint32_t tree_depth(std::uint32_t members, std::uint32_t children) {
  std::uint32_t depth = 0;
  for (std::uint64_t reached = 1; reached < members; reached *= std::max(children, 2u)) depth++;
  return depth;
}

/// Returns the options of the mesh and of its heartbeat.
Params<GossipSubOptions> mesh_params() {
  using Self = GossipSubOptions;
  return dissemination_params<Self>()
      .add("d", &Self::d, "target number of mesh peers (D)", {.most = kMeshDegreeMax})
      .derived()
      .add("d_low", &Self::d_low, "graft up to `d` if the mesh is smaller. If not set, at most 2/3 of `d`",
           {.most = kMeshDegreeMax})
      .derived()
      .add("d_high", &Self::d_high, "prune down to `d` if the mesh is larger. If not set, at least 3/2 of `d`",
           {.most = 2 * kMeshDegreeMax})
      .derived()
      .add("d_out", &Self::d_out,
           "minimum number of mesh peers that this peer dialled. If not set, below `d_low` and at most half of `d`",
           {.most = kMeshDegreeMax / 2})
      .derived()
      .add("d_lazy", &Self::d_lazy, "minimum number of peers that get each IHAVE. If not set, `d`, and at least 1")
      .derived()
      .only_if("mcache_gossip exceeds 0")
      .add("gossip_factor", &Self::gossip_factor, "share of the peers outside the mesh that get each IHAVE")
      .only_if("mcache_gossip exceeds 0")
      .add("heartbeat", &Self::heartbeat,
           "interval of mesh maintenance and IHAVE. If not set, at least the estimated time to serve an IWANT "
           "behind `d` other copies",
           {.least = std::chrono::milliseconds(1)})
      .derived()
      .add("mcache_len", &Self::mcache_len, "heartbeats for which a message is served",
           {.least = 1, .most = kCacheHeartbeatsMax})
      .derived()
      .add("mcache_gossip", &Self::mcache_gossip, "heartbeats for which a message is advertised; 0 disables IHAVE",
           {.most = kCacheHeartbeatsMax})
      .derived()
      .add("prune_backoff", &Self::prune_backoff, "time for which a pruned link is not grafted again");
}

}  // namespace

const ParamTable& GossipSubOptions::params() {
  using Self = GossipSubOptions;
  static const auto table =
      mesh_params()
          .add("flood_publish", &Self::flood_publish, "the origin sends to all its neighbours, not only to its mesh")
          .add("flood_bandwidth", &Self::flood_bandwidth,
               "the origin sends only as many copies as this bandwidth carries in one heartbeat, but always to its "
               "mesh. nim-libp2p assumes 100Mbps",
               {.least = Bandwidth{1}})
          .only_if("flood_publish is true")
          .add("idontwant", &Self::idontwant,
               "send IDONTWANT for large messages, and do not forward a message to peers that have declined it")
          .add("withdraw_copies", &Self::withdraw_copies,
               "an IDONTWANT or a duplicate also removes a large copy that already waits for the link. "
               "go-libp2p-pubsub does not do this")
          .only_if("idontwant is true")
          .add("idontwant_threshold", &Self::idontwant_threshold,
               "size from which a message counts as large, without its id and signature. Large messages get an "
               "IDONTWANT, and without TCP their copies are sent one after another")
          .add(
              "iwant_timeout", &Self::iwant_timeout,
              "time after which other advertisers are asked. If not set, at least the estimated time to serve an IWANT",
              {.least = std::chrono::milliseconds(1)})
          .derived()
          .only_if("mcache_gossip exceeds 0")
          .add("validation_delay", &Self::validation_delay,
               "time from the first receipt of a message until it is delivered and forwarded")
          .add("validation_queue", &Self::validation_queue,
               "maximum number of messages in validation; copies of further ones are dropped. go-libp2p uses 1024. If "
               "not set, unlimited, or with `transport: tcp` enough for all that the workloads offer",
               {.least = 1})
          .derived()
          .only_if("validation_delay is not 0s")
          .add("outbound_queue", &Self::outbound_queue,
               "maximum number of copies that wait for one peer behind a stream buffer of 256 KiB; further ones are "
               "dropped. go-libp2p uses 32. If not set, unlimited, or with `transport: tcp` enough for all that the "
               "workloads offer",
               {.least = 1})
          .derived()
          .add("outbound_timeout", &Self::outbound_timeout,
               "a copy is dropped if it would wait longer than this before it starts to leave; never if not set")
          .add("publish_delay", &Self::publish_delay,
               "time from a broadcast until its origin sends it, for example to compute a proof")
          .add("keep_alive", &Self::keep_alive,
               "silence after which a mesh peer is probed, and the interval at which lost peers are redialled",
               {.least = std::chrono::milliseconds(1)})
          .add("keep_alive_timeout", &Self::keep_alive_timeout,
               "time after which a peer that answers no probe leaves the mesh. If not set, at least 3 heartbeats and "
               "3 times the estimated time to serve an IWANT",
               {.least = std::chrono::milliseconds(1)})
          .derived();
  return table;
}

void check_gossipsub(const GossipSubOptions& options, const Value& written, Diagnostics& diagnostics) {
  const auto at_most = [&](std::string_view name, std::uint32_t value, std::string_view other,
                           std::uint32_t other_value, std::uint32_t limit) {
    if (value <= limit || !is_given(written, name) || !is_given(written, other)) return;
    diagnostics.error(written.find(name)->at,
                      fmt::format("`{}` is {}, which is too large for `{}: {}`", name, value, other, other_value),
                      fmt::format("expected at most {}", limit));
  };

  const bool has_d = is_given(written, "d");
  at_most("d_low", options.d_low, "d", options.d, options.d);
  at_most("d", options.d, "d_high", options.d_high, options.d_high);
  if (!has_d) at_most("d_low", options.d_low, "d_high", options.d_high, options.d_high);
  at_most("d_out", options.d_out, "d", options.d, options.d / 2);
  if (!has_d) at_most("d_out", options.d_out, "d_high", options.d_high, options.d_high / 2);
  at_most("d_out", options.d_out, "d_low", options.d_low, std::max(options.d_low, 1u) - 1);
  at_most("mcache_gossip", options.mcache_gossip, "mcache_len", options.mcache_len, options.mcache_len);
}

void derive_gossipsub(GossipSubOptions& options, const Deployment& deployment, Derivation& derivation) {
  fit_degrees(options, derivation);
  fit_cache(options, derivation);

  const PathEstimate path = path_among_members(deployment).all_at_once();
  if (path.initial_window > 0) {  // the transport is TCP
    const auto derive_queue = [&](std::string_view option, std::optional<std::uint32_t>& size, std::uint32_t least) {
      if (!size) derive_buffer(option, size.emplace(least), UINT32_MAX, deployment, derivation);
    };
    derive_queue("outbound_queue", options.outbound_queue, kLibp2pOutboundQueue);
    if (options.validation_delay > Duration::zero())
      derive_queue("validation_queue", options.validation_queue, kLibp2pValidations);
  }

  const MessageEstimate copy{.bytes = largest_payload(deployment) + kGossipSubEnvelopeBytes, .signatures = 1};
  const Duration serve = path.message() + path.broadcast(copy, options.d + 1);
  const Duration round_trip = path.round_trip();

  // A message is cached for at least this many heartbeats after it was first advertised.
  const std::uint32_t kept = std::max(options.mcache_len, 2u) - 1;
  derivation.at_least("heartbeat", options.heartbeat, serve,
                      options.mcache_gossip > 0 ? round_trip / kept : Duration::zero(),
                      "a message would leave the cache before an IWANT for it arrives");
  derivation.at_least("iwant_timeout", options.iwant_timeout, serve, round_trip, "an answer takes that long");
  derivation.at_least("keep_alive_timeout", options.keep_alive_timeout, repeated(std::max(serve, options.heartbeat), 3),
                      round_trip, "an answer takes that long");
}

RelayProfile gossipsub_profile(const Value& resolved, const Deployment& deployment) {
  GossipSubOptions options;
  Diagnostics already_checked;
  GossipSubOptions::params().read(resolved, &options, already_checked);
  const GossipPeers peers(deployment);
  const std::uint32_t others = peers.members() - 1;
  const std::uint32_t degree = peers.overlay() ? peers.overlay()->estimate().degree_max : others;
  const std::uint32_t diameter = peers.overlay() ? peers.overlay()->estimate().diameter : 1;

  RelayProfile profile{.hop_delay = options.validation_delay, .origin_delay = options.publish_delay};
  // Grafts of other peers raise the mean mesh degree above `d`.
  profile.copies = std::min(degree, options.d + options.d / 2);
  profile.origin_copies = options.flood_publish ? degree : profile.copies;
  // An origin that floods a complete graph reaches all members in one hop.
  if (diameter <= 1 && options.flood_publish && !options.flood_bandwidth) return profile;

  // The last members are reached one hop after a tree would reach them, because the mesh has cycles.
  profile.hops = std::min(others, std::max(diameter, tree_depth(peers.members(), std::max(options.d, 1u) - 1)) + 1);
  // Without a mesh, each hop waits for an IHAVE and an IWANT.
  if (options.d_low == 0) profile.hop_delay += options.heartbeat + path_among_members(deployment).round_trip();
  return profile;
}

PathEstimate path_among_members(const Deployment& deployment) {
  AgentRange members = deployment.group.agents;
  if (const Overlay* overlay = overlay_of(deployment.roster, deployment.self)) {
    const AgentRange last = overlay->groups().back();
    members.first = overlay->groups().front().first;
    members.count = index(last.first) + last.count - index(members.first);
  }
  return direct_estimate(deployment.estimate).between(members, members);
}

}  // namespace conclave
