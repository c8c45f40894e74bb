#include "protocols/hierarchy/team/detail/branch_routes.hpp"

#include <algorithm>

#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

void BranchRoutes::Route::add(const Route& other, double weight) {
  round_trip_ns += weight * other.round_trip_ns;
  input_byte_ns += weight * other.input_byte_ns;
  result_byte_ns += weight * other.result_byte_ns;
}

BranchRoutes::Route BranchRoutes::hop(const MemberNetwork& network, const OrgNode& manager, const OrgNode& subordinate,
                                      bool is_first) const {
  const MemberNetwork::Link upper = network.link_of({.link = manager.link}, bandwidth_);
  const MemberNetwork::Link lower = network.link_of({.link = subordinate.link}, bandwidth_);
  const Duration down = network.latency(manager.holder, subordinate.holder);
  const Duration up = network.latency(subordinate.holder, manager.holder);
  const Bandwidth core = network.core_limit({}, {}, down);
  const auto byte_ns = [&](Bandwidth sender, Bandwidth receiver) {
    return 8e9 /
           static_cast<double>(std::min({sender, receiver, core.bits_per_second > 0 ? core : sender}).bits_per_second);
  };
  return {static_cast<double>((down + up).count()), byte_ns(is_first ? bandwidth_ : upper.upload, lower.download),
          byte_ns(lower.upload, upper.download)};
}

void BranchRoutes::reset(const MemberNetwork& network, const std::vector<OrgNode>& nodes) {
  routes_.clear();
  if (network.is_even(nodes)) return;

  std::vector<Route> to_node(nodes.size());
  std::vector<std::uint32_t> head(nodes.size()), workers(nodes.size());
  for (std::uint32_t i = 1; i < nodes.size(); i++) {
    const std::uint32_t parent = nodes[i].parent;
    to_node[i] = hop(network, nodes[parent], nodes[i], parent == 0);
    to_node[i].add(to_node[parent], 1);
    head[i] = parent == 0 ? i : head[parent];
    if (nodes[i].skills != 0) workers[head[i]]++;
  }

  for (std::uint32_t i = 1; i < nodes.size(); i++)
    if (nodes[i].skills != 0) routes_[nodes[head[i]].holder].add(to_node[i], 1.0 / workers[head[i]]);
  if (!routes_.empty()) least_ = routes_.begin()->second;
  for (const auto& [holder, route] : routes_)
    least_ = {std::min(least_.round_trip_ns, route.round_trip_ns), std::min(least_.input_byte_ns, route.input_byte_ns),
              std::min(least_.result_byte_ns, route.result_byte_ns)};
}

Duration BranchRoutes::delay_on(const Route& route, const Bytes& bytes) const {
  const double time_ns = route.round_trip_ns + route.input_byte_ns * static_cast<double>(bytes.input) +
                         route.result_byte_ns * static_cast<double>(bytes.result);
  const double capped_ns = std::min(time_ns + 0.5, static_cast<double>(kLongestDuration.count()));
  return transfer_time(bytes.ahead, bandwidth_) + Duration(static_cast<std::int64_t>(capped_ns));
}

Duration BranchRoutes::delay(AgentId head, const Bytes& bytes) const {
  if (const auto route = routes_.find(head); route != routes_.end()) return delay_on(route->second, bytes);
  return latency_ + transfer_time(bytes.ahead + bytes.input, bandwidth_);
}

Duration BranchRoutes::refill_period(AgentId head, Duration takes, std::uint32_t window) const {
  const auto route = routes_.find(head);
  return route == routes_.end() || window == 0 ? Duration() : (delay_on(route->second, {}) + takes) / window;
}

Duration BranchRoutes::least_delay(const Bytes& bytes) const {
  return routes_.empty() ? delay(kNobody, bytes) : delay_on(least_, bytes);
}

}  // namespace conclave
