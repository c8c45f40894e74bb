#include "core/groups/execution.hpp"

#include <algorithm>
#include <chrono>

#include "core/component.hpp"

namespace conclave {

const ParamTable& ExecutionSection::params() {
  constexpr Duration kCostMost = std::chrono::hours(1);
  static const auto table =
      Params<ExecutionSection>()
          .add("per_block", &ExecutionSection::per_block, "time to execute a decided slot that has requests",
               {.most = kCostMost})
          .add("per_request", &ExecutionSection::per_request, "further time for each request in it",
               {.most = kCostMost})
          .add("lag", &ExecutionSection::lag,
               "number of unfinished blocks beside which a replica goes on ordering; with 0 it executes each block "
               "first. Unlimited if not given");
  return table;
}

Duration ExecutionSection::cost(std::uint64_t blocks, std::uint64_t requests) const {
  return std::min(repeated(per_block, blocks) + repeated(per_request, requests), kLongestDuration);
}

std::optional<ExecutionSection> execution_in(const Value* options, const Group& group) {
  if (!options) return std::nullopt;

  ExecutionSection section;
  Diagnostics reported_by_loader;
  ExecutionSection::params().read(*options, &section, reported_by_loader);
  if (!traits_of(ProtocolKind::kName, group.protocol).replica.why_no_lag.empty()) section.lag.reset();
  return section;
}

}  // namespace conclave
