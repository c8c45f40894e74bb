#include "tools/regression/verdict_change.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/join_text.hpp"
#include "simulator/run/judge/strict_check.hpp"

namespace conclave {

VerdictChange::VerdictChange(const Expectation* recorded, const Expectation& found, const std::optional<Expect>& expect,
                             bool strict) {
  if (recorded)
    for (const std::string& name : recorded->passed)
      if (!found.passed.contains(name) && !found.failed.contains(name)) lost_.push_back(name);

  const bool failed_before = recorded && recorded->verdict == "fail";
  unknown_ = failed_before && recorded->failed.empty();
  if (unknown_) {
    if (found.failed.empty()) changed_[{CheckState::holds, CheckState::violated}] = {"the verdict"};
    return;
  }

  std::map<std::string, std::pair<CheckState, CheckState>> states;
  for (const auto& [name, state] : found.failed) states[name].first = state;
  if (recorded)
    for (const auto& [name, state] : recorded->failed) states[name].second = state;
  // `--strict` adds this check, so a failing scenario has it in some runs only, and `expect` cannot name it.
  if (failed_before && !found.failed.empty()) states.erase(std::string(kStrictCheck));

  const Expect stated = expect.value_or(Expect());
  const bool names_failure = !std::ranges::all_of(stated.checks, &ExpectedCheck::holds);
  const bool expects_failure = stated.passes == false || names_failure;
  // Under `strict`, a `verdict: fail` that names no check may have been written for a warning.
  const bool allows_any = stated.passes == false && !failed_before && (names_failure || !strict);

  for (const auto& [name, change] : states) {
    const auto [now, before] = change;
    if (now != before) changed_[change].push_back(name);
    const bool nameable = now == CheckState::violated && name != kStrictCheck;
    const bool allowed = nameable ? stated.names_failure_of(name) || allows_any : expects_failure;
    regression_ = regression_ || (now > before && !allowed);
  }
}

std::string VerdictChange::text() const {
  const auto word = [](CheckState state) {
    return state == CheckState::holds ? "pass" : state == CheckState::vacuous ? "untested" : "fail";
  };
  std::vector<std::string> parts;
  parts.reserve(changed_.size());
  for (const auto& [change, names] : changed_) {
    const auto [now, before] = change;
    // A record before 0.15.0 names only the checks that did not pass, so it does not say whether another one ran.
    parts.push_back(
        before == CheckState::holds
            ? fmt::format("{} changed to {} (before: passed or not checked)", join_text(names, ", "), word(now))
            : fmt::format("{} changed from {} to {}", join_text(names, ", "), word(before), word(now)));
  }
  if (!lost_.empty()) parts.push_back("no longer checked: " + join_text(lost_, ", "));
  return join_text(parts, "; ");
}

}  // namespace conclave
