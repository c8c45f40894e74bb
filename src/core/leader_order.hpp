// Who leads, where a protocol fixes it before the run. A scenario can then name agents by the part that they play:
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
  /// Who leads this view, term or round. Elsewhere than in protocols that go by it, the slot means nothing.
  virtual AgentId leader(std::uint64_t view, std::uint64_t slot) const = 0;
  /// Whether it takes the slot to tell.
  virtual bool by_slot() const { return false; }
  /// All leaders of the view, for a protocol that has several. The first is leader().
  virtual std::vector<AgentId> leaders(std::uint64_t view, std::uint64_t slot) const { return {leader(view, slot)}; }
};

/// Of a group that runs the protocol with these options, which are resolved.
using MakeLeaderOrder = std::unique_ptr<const LeaderOrder> (*)(const Value& options, AgentRange group);

/// For a protocol to call before main.
bool declare_leader_order(std::string_view protocol, MakeLeaderOrder make);

/// The same for a protocol whose leaders follow the group's stake. It is also called for groups without stake.
using MakeWeightedLeaderOrder = std::unique_ptr<const LeaderOrder> (*)(const Value& options, const Group& group);
bool declare_weighted_leader_order(std::string_view protocol, MakeWeightedLeaderOrder make);

/// nullptr where leaders are elected, or there are none.
std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, AgentRange group);
/// The same for a group that may have stake.
std::unique_ptr<const LeaderOrder> leader_order(std::string_view protocol, const Value& options, const Group& group);

}  // namespace conclave
