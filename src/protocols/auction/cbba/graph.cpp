#include "protocols/auction/cbba/graph.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "core/overlay.hpp"

namespace conclave {

namespace {

std::uint32_t diameter_bound(const OverlayStatistics& overlay, AgentRange group) {
  const std::uint32_t longest_path = std::max(1U, group.count - 1);
  if (overlay.members != group.count) return longest_path;
  // No two members are further apart than twice the eccentricity of any sampled one.
  return std::clamp(overlay.diameter * (overlay.sampled ? 2 : 1), 1U, longest_path);
}

}  // namespace

BundleGraph::BundleGraph(Neighbours kind, const Deployment& deployment)
    : group_(deployment.group.agents), self_(deployment.self) {
  if (const Overlay* overlay = overlay_of(deployment.roster, self_)) {
    std::ranges::copy_if(overlay->neighbours(self_), std::back_inserter(listed_),
                         [&](AgentId each) { return group_.contains(each); });
    diameter_ = diameter_bound(overlay->statistics(), group_);
  } else if (kind == Neighbours::ring) {
    const std::uint32_t own = group_.rank(self_);
    std::set<AgentId> both{group_[(own + 1) % group_.count], group_[(own + group_.count - 1) % group_.count]};
    both.erase(self_);
    listed_.assign(both.begin(), both.end());
    diameter_ = std::max(1U, group_.count / 2);
  } else {
    complete_ = true;
  }
}

std::vector<AgentId> BundleGraph::neighbours() const {
  if (!complete_) return listed_;
  std::vector<AgentId> all;
  for (const AgentId each : group_)
    if (each != self_) all.push_back(each);
  return all;
}

void BundleGraph::send(RecordPtr body, Outbox& out) const {
  if (complete_) return out.broadcast(group_, std::move(body));
  if (!listed_.empty()) out.multicast(listed_, std::move(body));
}

BundleGraphSize estimated_graph(Neighbours kind, const Deployment& deployment) {
  const AgentRange group = deployment.group.agents;
  if (const Overlay* overlay = overlay_of(deployment.roster, group.first))
    return {std::min(group.count - 1, overlay->estimate().degree_max), diameter_bound(overlay->estimate(), group)};
  if (kind == Neighbours::all) return {group.count - 1, 1};
  return {std::min(2U, group.count - 1), std::max(1U, group.count / 2)};
}

}  // namespace conclave
