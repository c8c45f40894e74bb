// The key `promised_checks`. Scenario::checks has the entries of `checks`, then the promised ones, and then those that
// Python files imply.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

inline constexpr const char* kPromisedChecksKey = "promised_checks";
/// The options by which checkers bound a time.
inline constexpr std::array<std::string_view, 2> kBoundOptions{"within", "orphaned"};
/// The option of a checker that bounds the time without any activity.
inline constexpr const char* kSilenceOption = "quiet";

/// The entries for the promises of all stacks (core/promises.hpp). Requires valid groups.
Value promised_entries(Draft& draft);

/// Where the check at this position of Scenario::checks is in `promised_checks`; nothing if it is listed.
std::optional<std::size_t> promised_position(const Scenario& scenario, std::size_t check);
/// True if the check at this position is promised, even if `checks` changes its options. It then needs no case.
bool is_promised_check(const Scenario& scenario, std::size_t check);
/// True if no check is listed or declared, so all come from core/options/default_promise.hpp. Its protocols need not
/// emit the events of those checks.
bool has_only_default_promises(const Scenario& scenario);
/// The number of checks under both keys.
std::size_t written_check_count(const Scenario& scenario);
/// The path of such an entry in the resolved scenario, such as `checks[2]`.
std::string path_of_check(const Scenario& scenario, std::size_t check);

}  // namespace conclave
