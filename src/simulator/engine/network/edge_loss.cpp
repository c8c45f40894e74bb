#include "simulator/engine/network/edge_loss.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/platform/graph_routes.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

double loss_on_route(const PlatformGraph& graph, GraphRoutes& routes, std::uint32_t from, std::uint32_t to) {
  double arrives = 1;
  for (const GraphRoutes::Arc arc : routes.path(from, to))
    arrives *= 1 - graph.links[arc / 2].directions.at(arc % 2).loss.value();
  return 1 - arrives;
}

/// Returns null unless the platform has an edge with loss.
std::shared_ptr<const PlatformGraph> graph_with_loss(const Platform& platform) {
  const auto* file = std::get_if<PlatformFile>(&platform);
  const auto loses = [](const GraphLink& link) {
    return link.directions[0].loss != Probability() || link.directions[1].loss != Probability();
  };
  return file && file->graph && std::ranges::any_of(file->graph->links, loses) ? file->graph : nullptr;
}

class EdgeLoss final : public EachCopy<EdgeLoss> {
 public:
  EdgeLoss(std::shared_ptr<const PlatformGraph> graph, std::vector<std::uint32_t> placed)
      : graph_(std::move(graph)), placed_(std::move(placed)), routes_(*graph_) {
    // With more hosts, routes are looked up on demand, on one thread. With fewer, all threads only read the table.
    const std::set<std::uint32_t> hosts(placed_.begin(), placed_.end());
    if (hosts.size() > kIrregularMax) return;
    for (const std::uint32_t from : hosts)
      for (const std::uint32_t to : hosts) loss_between(from, to);
  }

  bool loses() const override { return true; }
  void befall(const Envelope& envelope, const Stream& draws, Fate& fate) const {
    if (loss_between(placed_[index(envelope.from)], placed_[index(envelope.to)]).hits(draws.at(1)))
      fate.lost = DropReason::loss;
  }

 private:
  Probability loss_between(std::uint32_t from, std::uint32_t to) const {
    if (from == to) return {};
    if (const auto known = losses_.find({from, to}); known != losses_.end()) return known->second;
    return losses_[{from, to}] = Probability::of(loss_on_route(*graph_, routes_, from, to));
  }

  const std::shared_ptr<const PlatformGraph> graph_;
  const std::vector<std::uint32_t> placed_;
  mutable GraphRoutes routes_;
  mutable std::map<std::pair<std::uint32_t, std::uint32_t>, Probability> losses_;
};

}  // namespace

std::unique_ptr<const LinkRule> edge_loss_rule(const Scenario& scenario, const std::vector<std::uint32_t>& placed) {
  const auto graph = graph_with_loss(scenario.platform);
  return graph ? std::make_unique<EdgeLoss>(graph, placed) : nullptr;
}

double mean_edge_loss(const Platform& platform, std::uint32_t from, std::span<const std::uint32_t> hosts) {
  const auto graph = graph_with_loss(platform);
  if (!graph) return 0;

  GraphRoutes routes(*graph);
  double total = 0, count = 0;
  for (const std::uint32_t to : hosts) {
    if (to == from) continue;
    total += loss_on_route(*graph, routes, from, to);
    count++;
  }
  return count > 0 ? total / count : 0;
}

}  // namespace conclave
