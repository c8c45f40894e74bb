// The order of leaders, for protocols that fix it before the run. It lets a scenario select agents by role, as in
// `replica[leader]`.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/value.hpp"

namespace conclave {

struct Group;

class LeaderOrder {
 public:
  virtual ~LeaderOrder() = default;
  /// The leader of this view, term or round. `slot` is ignored unless by_slot().
  virtual AgentId leader(std::uint64_t view, std::uint64_t slot) const = 0;
  /// True if the leader also depends on the slot.
  virtual bool by_slot() const { return false; }
  /// All leaders of the view, for a protocol that has several. The first is leader().
  virtual std::vector<AgentId> leaders(std::uint64_t view, std::uint64_t slot) const { return {leader(view, slot)}; }
};

/// Builds the order for a group from the protocol's resolved options.
using MakeLeaderOrder = std::unique_ptr<const LeaderOrder> (*)(const Value& options, AgentRange group);

/// Registers a protocol's order. Call it during static initialisation.
bool declare_leader_order(std::string_view protocol, MakeLeaderOrder make);

/// Builds the order for a protocol whose leaders follow the stake. It is also called for groups without stake.
using MakeWeightedLeaderOrder = std::unique_ptr<const LeaderOrder> (*)(const Value& options, const Group& group);
bool declare_weighted_leader_order(std::string_view protocol, MakeWeightedLeaderOrder make);

/// Returns nullptr if the protocol elects its leaders or has none.
std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, AgentRange group);
/// The overload for a group that may have stake.
std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, const Group& group);

}  // namespace conclave
