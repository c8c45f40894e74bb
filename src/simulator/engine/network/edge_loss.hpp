// The loss rates of a graph platform's edges, as a link rule. Each edge of a route loses a copy independently.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/link_rule.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Returns null unless the platform has an edge with loss. `placed` has the host of each agent.
std::unique_ptr<const LinkRule> edge_loss_rule(const Scenario& scenario, const std::vector<std::uint32_t>& placed);

/// The mean loss rate of the routes from one host to the other `hosts`.
double mean_edge_loss(const Platform& platform, std::uint32_t from, std::span<const std::uint32_t> hosts);

}  // namespace conclave
