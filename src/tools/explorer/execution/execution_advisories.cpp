#include "tools/explorer/execution/execution_advisories.hpp"

#include <algorithm>

#include "core/reporting.hpp"

namespace conclave {

namespace {

bool is_same_kind(const RunAdvisory& a, const RunAdvisory& b) {
  return a.level == b.level && a.kind == b.kind;
}

}  // namespace

void SeenAdvisories::add_execution(const std::vector<RunAdvisory>& advisories, const Schedule& schedule,
                                   SearchWorkload workload) {
  for (auto each = advisories.begin(); each != advisories.end(); ++each)
    if (std::none_of(advisories.begin(), each, [&](const RunAdvisory& other) { return is_same_kind(other, *each); }))
      merge({*each, 1, schedule, workload});
}

void SeenAdvisories::merge(const SeenAdvisory& seen) {
  // Another execution may reach the unreached code, and a failure that the search does not confirm needs no
  // explanation.
  if (seen.example.kind == kUnreachedCode || seen.example.kind == kStateChanges) return;

  const auto known =
      std::ranges::find_if(all, [&](const SeenAdvisory& each) { return is_same_kind(each.example, seen.example); });
  if (known == all.end()) return all.push_back(seen);

  const std::uint64_t executions = known->executions + seen.executions;
  if (seen.schedule.size() < known->schedule.size()) *known = seen;
  known->executions = executions;
}

}  // namespace conclave
