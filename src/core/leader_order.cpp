#include "core/leader_order.hpp"

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

ComponentFacts<MakeLeaderOrder>& orders() {
  static ComponentFacts<MakeLeaderOrder> by_protocol;
  return by_protocol;
}

ComponentFacts<MakeWeightedLeaderOrder>& weighted_orders() {
  static ComponentFacts<MakeWeightedLeaderOrder> by_protocol;
  return by_protocol;
}

}  // namespace

bool declare_leader_order(std::string_view protocol, MakeLeaderOrder make) {
  return orders().add(protocol, make);
}

bool declare_weighted_leader_order(std::string_view protocol, MakeWeightedLeaderOrder make) {
  return weighted_orders().add(protocol, make);
}

std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, AgentRange group) {
  return leader_order(protocol, options, Group{.name = {}, .agents = group, .protocol = std::string(protocol)});
}

std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, const Group& group) {
  if (const auto* weighted = weighted_orders().find(ProtocolKind::kName, protocol)) return (*weighted)(options, group);
  const auto* known = orders().find(ProtocolKind::kName, protocol);
  return known ? (*known)(options, group.agents) : nullptr;
}

}  // namespace conclave
