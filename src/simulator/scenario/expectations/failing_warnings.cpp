#include "simulator/scenario/expectations/failing_warnings.hpp"

#include <algorithm>

namespace conclave {

namespace {

constexpr std::string_view kKindsOfMistakes[] = {
    "deadlocked_tasks", "ignored_check",     "logged_exception",      "main_not_started",
    "never_awaited",    "no_handler",        "refused_operation",     "shared_variable",
    "stuck_main",       "stuck_request",     "swallowed_assertion",   "unanswered_ask",
    "unhandled_timer",  "unhandled_message", "unknown_remote_method", "unknown_host"};

constexpr std::string_view kKindsOfUntestedRuns[] = {
    "family_absent",       "fault_after_work",   "idle_behaviour", "idle_link_fault", "never_began",    "no_final_read",
    "too_many_work_kinds", "unknown_dependency", "unknown_name",   "unknown_request", "unmeasured_work"};

}  // namespace

WarningEffect effect_of_warning_kind(std::string_view kind) {
  if (std::ranges::count(kKindsOfMistakes, kind) > 0) return WarningEffect::mistake;
  return std::ranges::count(kKindsOfUntestedRuns, kind) > 0 ? WarningEffect::untested : WarningEffect::none;
}

WarningEffect effect_of_warning(const Advisory& warning) {
  return text_named(warning.values, kSparedBy).empty() ? effect_of_warning_kind(warning.kind) : WarningEffect::none;
}

}  // namespace conclave
