#include "core/estimates/relay_estimate.hpp"

#include <algorithm>
#include <limits>
#include <mutex>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/estimates/forwarding_estimate.hpp"
#include "core/overlay.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

ComponentFacts<RelayProfiler>& relay_profilers() {
  static ComponentFacts<RelayProfiler> by_layer;
  return by_layer;
}

/// Returns `bandwidth` × `factor` / `divisor`. An unlimited bandwidth stays unlimited.
Bandwidth scaled_bandwidth(Bandwidth bandwidth, std::uint64_t factor, std::uint64_t divisor) {
  if (bandwidth.bits_per_second == 0) return bandwidth;
  __extension__ using Wide = unsigned __int128;
  const Wide scaled = Wide{bandwidth.bits_per_second} * factor / std::max<std::uint64_t>(divisor, 1);
  return {static_cast<std::uint64_t>(std::clamp<Wide>(scaled, 1, std::numeric_limits<std::uint64_t>::max()))};
}

bool ranges_overlap(AgentRange a, AgentRange b) {
  return a.count > 0 && b.count > 0 && (a.contains(b.first) || b.contains(a.first));
}

/// The transmissions of a payload on the slowest path.
std::uint64_t serial_transmissions(const RelayProfile& profile) {
  return profile.origin_copies + std::uint64_t{std::max(profile.hops, 1u) - 1} * std::max(profile.copies, 1u);
}

class RelayedEstimate final : public ForwardingEstimate {
 public:
  /// A relay layer in the stack of one group.
  struct Relay {
    const Group* group;
    std::string_view layer;
    RelayProfiler profiler;
    const Value* profiled = nullptr;  ///< the options that `profile` is for; derivation replaces them
    RelayProfile profile{};
  };

  RelayedEstimate(std::shared_ptr<const NetworkEstimate> direct, const Roster& roster, std::vector<Relay> relays)
      : ForwardingEstimate(*direct), direct_(std::move(direct)), roster_(roster), relays_(std::move(relays)) {}

  const NetworkEstimate& direct() const override { return *direct_; }

  PathEstimate between(AgentRange senders, AgentRange receivers) const override {
    const PathEstimate path = direct_->between(senders, receivers);
    PathEstimate slowest = path;
    const std::scoped_lock lock(mutex_);
    for (Relay& relay : relays_) {
      if (!ranges_overlap(relay.group->agents, senders)) continue;
      const std::vector<AgentRange> members = members_of(*relay.group);
      if (std::ranges::none_of(members, [&](AgentRange group) { return ranges_overlap(group, receivers); })) continue;
      const PathEstimate relayed = relayed_path(through(members, path), profile_of(relay));
      if (relayed.worst >= slowest.worst) slowest = relayed;
    }
    return slowest;
  }

  std::optional<BulkEstimate> bulk(const Group& group) const override {
    const std::scoped_lock lock(mutex_);
    for (Relay& relay : relays_) {
      if (relay.group->name != group.name) continue;
      RelayProfile profile = profile_of(relay);
      if (profile.bulk_origin_copies == 0) continue;

      profile.origin_copies = profile.bulk_origin_copies;
      const PathEstimate path = direct_->between(group.agents, group.agents);
      return BulkEstimate{.least_bytes = profile.bulk_bytes,
                          .direct = path,
                          .relayed = relayed_path(path, profile),
                          .copies = profile.copies,
                          .transmissions = serial_transmissions(profile)};
    }
    return std::nullopt;
  }

 private:
  std::vector<AgentRange> members_of(const Group& group) const {
    const Overlay* overlay = overlay_of(roster_, group.agents.first);
    return overlay ? overlay->groups() : std::vector{group.agents};
  }

  /// Any member can be a relay, so the worst link among all members counts.
  PathEstimate through(const std::vector<AgentRange>& members, PathEstimate path) const {
    const AgentId first = members.front().first;
    const AgentRange all{first, index(members.back().first) + members.back().count - index(first)};
    const PathEstimate among = direct_->between(all, all);

    path.worst = std::max(path.worst, among.worst);
    path.bandwidth = narrower(path.bandwidth, among.all_at_once().bandwidth);
    path.connection = narrower(path.connection, among.connection);
    return path;
  }

  const RelayProfile& profile_of(Relay& relay) const {
    const Group& group = *relay.group;
    if (const Value* current = direct_->options(group.name, relay.layer); current != relay.profiled) {
      const Deployment deployment{.roster = roster_, .group = group, .self = group.agents.first, .estimate = *direct_};
      relay.profile = relay.profiler(*current, deployment);
      relay.profiled = current;
    }
    return relay.profile;
  }

  const std::shared_ptr<const NetworkEstimate> direct_;
  const Roster& roster_;
  mutable std::mutex mutex_;
  mutable std::vector<Relay> relays_;
};

}  // namespace

bool declare_relay_layer(std::string_view layer, RelayProfiler profiler) {
  return relay_profilers().add(layer, profiler);
}

std::shared_ptr<const NetworkEstimate> with_relays(std::shared_ptr<const NetworkEstimate> direct,
                                                   const Roster& roster) {
  std::vector<RelayedEstimate::Relay> relays;
  const std::vector<std::string_view> layers = relay_profilers().names(LayerKind::kName);
  for (const Group& group : roster.groups())
    for (const std::string_view layer : layers)
      if (direct->options(group.name, layer))
        relays.push_back({&group, layer, *relay_profilers().find(LayerKind::kName, layer)});

  if (relays.empty()) return direct;
  return std::make_shared<const RelayedEstimate>(std::move(direct), roster, std::move(relays));
}

const NetworkEstimate& direct_estimate(const NetworkEstimate& estimate) {
  return estimate.direct();
}

Duration BulkEstimate::broadcast(MessageEstimate largest) const {
  const Duration small = direct.broadcast({std::min(largest.bytes, least_bytes), largest.signatures});
  return largest.bytes < least_bytes ? small : std::max(small, relayed.broadcast(largest));
}

std::optional<BulkEstimate> bulk_estimate(const NetworkEstimate& estimate, const Group& group) {
  return estimate.bulk(group);
}

PathEstimate relayed_path(const PathEstimate& direct, const RelayProfile& profile) {
  const std::uint64_t hops = std::max(profile.hops, 1u), copies = std::max(profile.copies, 1u);

  // A relay verifies a message before it forwards it, and the origin signs it once more than the protocol does.
  const Duration per_hop = profile.hop_delay + direct.receivers.verify;
  const Duration added = repeated(per_hop, hops) + repeated(direct.receivers.handling, hops - 1) +
                         profile.origin_delay + direct.senders.sign;

  // All members relay at the same time. The bandwidths below replace the rates of shared links.
  const Bandwidth share = direct.all_at_once().bandwidth;
  PathEstimate path = direct;
  path.shared = path.shared_back = {};
  path.worst = std::min(repeated(direct.worst, hops) + added, kLongestDuration);
  path.typical = std::min(repeated(direct.typical, hops) + added, kLongestDuration);

  // PathEstimate charges a broadcast one transmission per receiver. The slowest path has this many instead.
  const std::uint64_t transmissions = serial_transmissions(profile);
  path.senders.bandwidth = scaled_bandwidth(share, std::max(direct.receivers.count, 1u), transmissions);
  path.bandwidth.bits_per_second = std::min(share.bits_per_second, path.senders.bandwidth.bits_per_second);

  // Each hop carries the whole payload on one connection, unless the layer spreads its fragments over all members.
  const bool has_fragments = profile.bulk_origin_copies > 0;
  const std::uint64_t connections = has_fragments ? std::max<std::uint64_t>(direct.receivers.count / copies, 1) : 1;
  path.connection = scaled_bandwidth(direct.connection, connections, hops);

  // Each message reaches a member several times, and occupies its uplink as often.
  path.receivers.bandwidth = scaled_bandwidth(share, 1, copies);
  path.receivers.download = {0};
  path.receivers.handling = repeated(direct.receivers.handling, copies) + direct.receivers.verify;
  // The relays on its way handle its bytes too, one after the other.
  path.receivers.handling_per_mb = repeated(direct.receivers.handling_per_mb, copies + hops - 1);
  return path;
}

}  // namespace conclave
