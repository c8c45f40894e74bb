// Load-time rules about several groups of agents, which no single component can check from its own options.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

struct ConfiguredGroup {
  std::string name;
  std::string protocol;
  const Value& options;                                ///< the protocol's options, including defaults
  std::optional<std::uint64_t> requests;               ///< the number of requests per agent in the group's workload
  std::function<Location(std::string_view)> place_of;  ///< where an option of the protocol is written
  bool disk = false;
  /// The largest share by which one agent's clock can be slower than another's, by `clock` and the clock faults.
  double clock_drift = 0;
  /// The columns of the protocol's tables whose numbers are percentages only by their title, as in `Gaps (%)`.
  std::set<std::string> percent_columns{};
};

/// Reports errors, warnings and notes to `diagnostics`. Texts that it appends to `warnings` get the kind
/// kOtherAdvisory. Options may be invalid if `diagnostics` is not empty.
using GroupRule = void (*)(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics,
                           std::vector<std::string>& warnings);

/// Rules run in the order of their names.
bool add_group_rule(std::string_view name, GroupRule rule);
void apply_group_rules(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics,
                       std::vector<std::string>& warnings);
void apply_group_rules(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics, Advisories& advisories);

}  // namespace conclave
