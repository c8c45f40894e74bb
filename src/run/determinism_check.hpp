// Whether a run can be repeated, found out by a second one. Ours always can; programs as agents may have chance or
// clocks that nobody rules.
#pragma once

#include <optional>
#include <string>

#include "core/hash.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// The fingerprint of a run in a process of its own, which writes nothing; nothing if it was interrupted. Requires that
/// this process has no engine yet. Throws std::runtime_error.
std::optional<std::string> second_fingerprint(const Scenario& scenario);

/// Says whether the first run had the same, in the results if it had.
bool is_repeated(const Hash128& first, const std::string& second, bool quiet);

}  // namespace conclave
