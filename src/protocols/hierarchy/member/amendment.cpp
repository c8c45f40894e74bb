#include "protocols/hierarchy/member/amendment.hpp"

#include <map>
#include <utility>

#include "core/random.hpp"

namespace conclave {

namespace {

/// The hash covers all that a message says of the node. It has the parent's position, because a removal shifts the
/// indices.
std::uint64_t hash_of_node(const std::vector<OrgNode>& nodes, const OrgNode& node) {
  std::uint64_t hash = 0;
  const auto add = [&](auto... words) { ((hash = mix(hash + words + 1)), ...); };
  add(node.position, index(node.holder), node.skills, node.ability, node.speed, node.link, node.cores,
      node.memory.value_or(UINT64_MAX), node.assigned.value_or(0));
  if (node.parent < nodes.size()) add(nodes[node.parent].position);
  if (node.appointment) add(node.appointment->epoch.term, node.appointment->epoch.revision);
  for (const std::uint32_t pace : node.paces) add(pace);
  return hash;
}

std::uint64_t hash_of_nodes(const std::vector<OrgNode>& nodes) {
  std::uint64_t hash = 0;
  for (const OrgNode& node : nodes) hash = mix(hash + hash_of_node(nodes, node));
  return hash;
}

}  // namespace

std::optional<HierarchyAmendment> extract_amendment(const std::vector<OrgNode>& base, std::vector<OrgNode>& nodes) {
  if (nodes.size() < kAmendedNodesMin || base.empty()) return std::nullopt;

  std::map<std::uint64_t, std::uint32_t> known;  // the index in `base` of each hash
  for (std::uint32_t i = 0; i < base.size(); i++) known.emplace(hash_of_node(base, base[i]), i);
  std::vector<NodeSplice> splices(1);
  std::vector<OrgNode> added;
  for (const OrgNode& node : nodes) {
    NodeSplice& last = splices.back();
    if (const auto same = known.find(hash_of_node(nodes, node)); same == known.end()) {
      added.push_back(node);
      last.added++;
    } else if (last.added == 0 && last.first + last.kept == same->second) {
      last.kept++;
    } else {
      splices.push_back({.first = same->second, .kept = 1});
    }
  }

  if (added.size() * 2 > nodes.size()) return std::nullopt;
  nodes = std::move(added);
  HierarchyAmendment amendment;
  amendment.base = hash_of_nodes(base);
  amendment.splices = std::move(splices);
  return amendment;
}

RecordPtr with_amendment(std::optional<HierarchyAmendment> amendment, RecordPtr body) {
  if (!amendment) return body;
  amendment->body = std::move(body);
  return share(std::move(*amendment));
}

std::vector<OrgNode> apply_amendment(const HierarchyAmendment& amendment, const std::vector<OrgNode>& base,
                                     const std::vector<OrgNode>& added) {
  if (amendment.base != hash_of_nodes(base)) return {};

  std::vector<OrgNode> nodes;
  std::map<std::uint32_t, std::uint32_t> indices;  // the index of each position
  const auto append = [&](const OrgNode& node) {
    indices.emplace(node.position, static_cast<std::uint32_t>(nodes.size()));
    nodes.push_back(node);
  };

  std::size_t next_added = 0;
  for (const NodeSplice& splice : amendment.splices) {
    const std::size_t end = std::size_t{splice.first} + splice.kept;
    if (end > base.size() || next_added + splice.added > added.size()) return {};
    for (std::size_t i = splice.first; i < end; i++) {
      append(base[i]);
      const auto parent = base[i].parent < base.size() ? indices.find(base[base[i].parent].position) : indices.end();
      if (parent == indices.end()) return {};
      nodes.back().parent = parent->second;
    }
    for (std::uint32_t i = 0; i < splice.added; i++) append(added[next_added++]);
    if (indices.size() != nodes.size()) return {};  // a position occurs twice
  }
  return nodes;
}

}  // namespace conclave
