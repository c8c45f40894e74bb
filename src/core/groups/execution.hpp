// The `execution` of a group: how long its replicas need to execute a decided block.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

/// The name under which NetworkEstimate::options() has the section. No component can have this name.
inline constexpr std::string_view kExecutionOptions = "group.execution";

struct ExecutionSection {
  Duration per_block{};
  Duration per_request{};
  std::optional<std::uint32_t> lag;  ///< Without a value, ordering never waits for the executor.
  static const ParamTable& params();

  /// The time for this many blocks with this many requests in all. It saturates at kLongestDuration.
  Duration cost(std::uint64_t blocks, std::uint64_t requests) const;
};

/// Reads a valid section, which may be null. The result has no `lag` if the group's protocol ignores that.
std::optional<ExecutionSection> execution_in(const Value* options, const Group& group);

/// Returns nothing if the group has no `execution`.
inline std::optional<ExecutionSection> execution_of(const NetworkEstimate& estimate, const Group& group) {
  return execution_in(estimate.options(group.name, kExecutionOptions), group);
}

}  // namespace conclave
