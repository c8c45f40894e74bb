#include "simulator/engine/platform/graph_routes.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

namespace conclave {

namespace {

constexpr GraphRoutes::Arc kNoArc = ~GraphRoutes::Arc{0};
/// The limit on the entries of all shortest-path trees that are kept. Beyond it, the trees are computed again.
constexpr std::size_t kTreeEntriesMax = std::size_t{1} << 25;

}  // namespace

GraphRoutes::GraphRoutes(const PlatformGraph& graph) : graph_(graph), leaving_(graph.hosts.size()) {
  for (Arc arc = 0; arc < 2 * graph.links.size(); arc++) leaving_[tail(arc)].push_back(arc);
}

std::vector<GraphRoutes::Arc> GraphRoutes::path(std::uint32_t from, std::uint32_t to) {
  const std::vector<Arc>& arcs = leaving_[from];
  const auto direct = std::partition_point(arcs.begin(), arcs.end(), [&](Arc arc) { return head(arc) < to; });
  if (direct != arcs.end() && head(*direct) == to) return {*direct};

  const std::vector<Arc>& tree = tree_of(from);
  std::vector<Arc> found;
  for (Arc arc = tree[to]; arc != kNoArc; arc = tree[tail(arc)]) found.push_back(arc);
  std::reverse(found.begin(), found.end());
  return found;
}

// Dijkstra's algorithm. Ties are broken by the nodes' numbers.
const std::vector<GraphRoutes::Arc>& GraphRoutes::tree_of(std::uint32_t source) {
  if (const auto known = trees_.find(source); known != trees_.end()) return known->second;
  if (trees_.size() * leaving_.size() > kTreeEntriesMax) trees_.clear();

  std::vector<Arc>& tree = trees_[source];
  tree.assign(leaving_.size(), kNoArc);
  std::vector<Duration> distance(leaving_.size(), kLongestDuration + Duration(1));
  using Reached = std::pair<Duration, std::uint32_t>;
  std::priority_queue<Reached, std::vector<Reached>, std::greater<>> queue;
  queue.emplace(distance[source] = Duration(), source);

  while (!queue.empty()) {
    const auto [so_far, node] = queue.top();
    queue.pop();
    if (so_far > distance[node]) continue;
    for (const Arc arc : leaving_[node]) {
      const Duration further = so_far + graph_.links[arc / 2].directions.at(arc % 2).latency;
      if (further >= distance[head(arc)]) continue;
      tree[head(arc)] = arc;
      queue.emplace(distance[head(arc)] = further, head(arc));
    }
  }
  return tree;
}

}  // namespace conclave
