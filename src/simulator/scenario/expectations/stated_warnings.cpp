#include "simulator/scenario/expectations/stated_warnings.hpp"

#include <algorithm>
#include <set>

namespace conclave {

bool states_warning(const Expect& expect, const std::string& kind) {
  return expect.warnings &&
         (contains(*expect.warnings, kind) || contains(*expect.warnings, std::string(kOptionalWarning) + kind));
}

std::vector<std::string> stated_warning_kinds(const Expect& expect) {
  std::vector<std::string> kinds = expect.warnings.value_or(std::vector<std::string>());
  for (std::string& kind : kinds)
    if (kind.starts_with(kOptionalWarning)) kind.erase(0, kOptionalWarning.size());
  return kinds;
}

std::vector<std::string> warnings_to_state(const Expect& expect, const std::vector<std::vector<std::string>>& runs) {
  std::set<std::string> kinds, entries;
  for (const std::string& entry : expect.warnings.value_or(std::vector<std::string>()))
    if (entry.starts_with(kOptionalWarning)) entries.insert(entry);

  for (const std::vector<std::string>& run : runs) kinds.insert(run.begin(), run.end());
  for (const std::string& kind : kinds) {
    const std::string optional = std::string(kOptionalWarning) + kind;
    const bool always = std::ranges::all_of(runs, [&](const auto& run) { return contains(run, kind); });
    entries.insert(always && !entries.contains(optional) ? kind : optional);
  }
  return {entries.begin(), entries.end()};
}

}  // namespace conclave
