// The key `count` of a fault: it affects only that many of its `agents`, which are sampled at random.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/ids.hpp"
#include "core/params.hpp"
#include "simulator/scenario/groups/stake_share.hpp"

namespace conclave {

struct Draft;

/// A number of agents, written as `2`, `25%` or `1/3`.
struct AgentCount {
  std::uint32_t number = 0;
  std::optional<StakeShare> share{};  ///< replaces `number`

  /// Returns how many of these agents are meant. A share is rounded down.
  std::size_t of(std::size_t agents) const;
};

template <>
struct ParamType<AgentCount> {
  static std::string name() { return "integer, or share"; }
  static std::string schema();
  static std::optional<AgentCount> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const AgentCount& count);
};

/// True if a fault's entry has the key `count`, unless that is an option of the entry's own component.
bool has_agent_count(const Value& entry);

/// The keys of an entry that has passed VictimSampler. A `count` that is left belongs to its component.
std::vector<std::string> keys_without_count(const ParamTable& table);

/// Samples by the seed and by the position among `agents`. So scenarios with other protocols or group names have the
/// same victims, and a higher count only adds victims. Agents that no earlier fault has sampled come first.
class VictimSampler {
 public:
  /// Requires the roster.
  explicit VictimSampler(Draft& draft) : draft_(draft) {}

  /// Returns the entry with the victims as its `agents`, or nothing after an error or if there are no victims.
  std::optional<Value> with_victims(Value entry);

 private:
  Draft& draft_;
  std::uint64_t faults_ = 0;
  std::set<AgentId> sampled_;
};

}  // namespace conclave
