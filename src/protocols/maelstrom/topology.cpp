#include "protocols/maelstrom/topology.hpp"

namespace conclave {

namespace {

/// Whether nodes `a` < `b` of `n` are neighbours.
bool are_neighbours(const std::string& kind, std::size_t a, std::size_t b, std::size_t n) {
  if (kind == "total") return true;
  if (kind == "line") return b == a + 1;
  if (kind == "tree") return (b - 1) / 2 == a;
  if (kind.starts_with("tree")) return (b - 1) / static_cast<std::size_t>(kind[4] - '0') == a;

  // The remaining kind is the grid.
  std::size_t side = 1;
  while (side * side < n) side++;
  return b == a + side || (b == a + 1 && b % side != 0);
}

}  // namespace

Json node_topology(const std::string& kind, const std::vector<std::string>& nodes) {
  Json all = Json::object();
  for (std::size_t i = 0; i < nodes.size(); i++) {
    Json& neighbours = all[nodes[i]] = Json::array();
    for (std::size_t k = 0; k < nodes.size(); k++)
      if (k != i && are_neighbours(kind, std::min(i, k), std::max(i, k), nodes.size())) neighbours.push_back(nodes[k]);
  }
  return all;
}

Json overlay_topology(const Overlay& overlay, AgentRange agents, const std::vector<std::string>& nodes) {
  Json all = Json::object();
  for (const AgentId id : agents) {
    Json& neighbours = all[nodes[agents.rank(id)]] = Json::array();
    for (const AgentId other : overlay.neighbours(id))
      if (agents.contains(other)) neighbours.push_back(nodes[agents.rank(other)]);
  }
  return all;
}

}  // namespace conclave
