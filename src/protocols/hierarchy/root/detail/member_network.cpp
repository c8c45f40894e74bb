#include "protocols/hierarchy/root/detail/member_network.hpp"

#include <algorithm>
#include <chrono>

namespace conclave {

MemberNetwork::MemberNetwork(const NetworkEstimate& estimate, AgentRange members, AgentId self) {
  // Latencies within 1% are equal. No route is more than twice as long as the longest from one member, so with some
  // headroom a larger estimate shows a stretch.
  constexpr std::int64_t kLatencyResolution = 100, kDiameterMost = 4;
  const PathEstimate path = estimate.between(members, members);
  typical_ = path.typical;
  worst_ = path.worst;
  slowest_ = path.receivers.bandwidth;
  if (slowest_ < path.receivers.download) download_ = path.receivers.download;
  if (path.bandwidth < slowest_) core_ = path.bandwidth;

  if (worst_ - typical_ <= worst_ / kLatencyResolution) return;
  estimate_ = &estimate;
  Duration farthest{};
  for (const AgentId member : members) {
    if (member != self) farthest = std::max(farthest, estimate.latency(self, member));
    if (farthest * kDiameterMost >= worst_) return;
  }
  if (farthest > Duration()) stretch_ = seconds(worst_) / seconds(farthest);
}

bool MemberNetwork::is_even(const std::vector<OrgNode>& nodes) const {
  // A new root may lack a member's profile, and then does not know its link.
  const auto has_same_link = [&](const OrgNode& node) { return node.link == 0 || node.link == nodes.front().link; };
  return !estimate_ && download_.bits_per_second == 0 && core_.bits_per_second == 0 &&
         std::ranges::all_of(nodes, has_same_link);
}

/// A machine declares the slower direction of its link, rounded to at least 1 Mbit/s.
MemberNetwork::Link MemberNetwork::link_of(const Machine& machine, Bandwidth assumed) const {
  constexpr std::uint64_t kDeclaredLeast = 1'000'000;
  Bandwidth upload = machine.link > 0 ? Bandwidth{machine.link} : assumed;
  if (machine.link == kDeclaredLeast && slowest_.bits_per_second > 0) upload = std::min(upload, slowest_);
  return {upload, std::max(upload, download_)};
}

Duration MemberNetwork::latency(AgentId from, AgentId to) const {
  if (!estimate_) return typical_;
  const Duration direct = std::min(worst_, estimate_->latency(from, to));
  return std::min(worst_, std::chrono::duration_cast<Duration>(direct * stretch_));
}

/// Racks are all at one site, so only the latency shows that a route leaves its rack.
Bandwidth MemberNetwork::core_limit(const Machine& from, const Machine& to, Duration latency) const {
  return from.site != to.site || latency >= typical_ ? core_ : Bandwidth{0};
}

}  // namespace conclave
