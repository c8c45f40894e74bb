// When the scenario's partitions and link outages block all messages from one agent to another. A checker needs this
// to know who was separated from whom: dropped messages show only the links that a protocol happened to use.
#pragma once

#include <cstdint>
#include <optional>

#include "core/ids.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

/// A partition with `kinds`, `when` or a probability below 100% is not a cut.
class LinkCuts {
 public:
  virtual ~LinkCuts() = default;
  /// True if the direction from one agent to the other is cut at some time within the window.
  virtual bool cut(AgentId from, AgentId to, TimeWindow during) const = 0;
  /// Agents with the same number have the same cuts to and from every other agent.
  virtual std::uint32_t side(AgentId id) const = 0;

  /// A position, and the distance beyond which the links to other agents with a position are cut.
  struct Reach {
    double x = 0;
    double y = 0;
    double range = 0;
  };
  /// Returns nothing if no radio range applies to the agent. The time must be in the past.
  virtual std::optional<Reach> reach(AgentId /*id*/, Time /*at*/) const { return std::nullopt; }
};

}  // namespace conclave
