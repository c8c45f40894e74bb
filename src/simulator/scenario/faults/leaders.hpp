// Entries of `faults` that name agents by their role: `replica[leader]`, `replica[next_leader]`.
#pragma once

#include <optional>
#include <vector>

#include "simulator/scenario/draft.hpp"

namespace conclave {

/// Expands such an entry into one for each leader, which names that agent and selects the views that it leads. If
/// leaders are elected, the result selects the proposals of all candidates. Any other entry is returned as it is, and
/// none after an error. Requires the roster. `position` is that of the entry in `faults`.
std::vector<Value> spread_over_leaders(const Value& entry, std::size_t position, Draft& draft);

/// Returns the selection `GROUP` for a behaviour of `GROUP[leader]` that begins at a time and has no `when`. The engine
/// finds that leader during the run.
std::optional<Value> group_of_timed_leader(const Value& entry);

/// Returns the selection `GROUP` for the term `GROUP[leader]`, and nothing for any other term.
std::optional<Value> group_of_present_leader(const Value& term);

/// Reports a fault that selects the leader at the time 0.
void report_leader_before_run(Location at, Diagnostics& diagnostics);

/// True for a name such as `replica[leader]` or `replica[next_leader]`.
bool is_leader_term(const Value& term);

}  // namespace conclave
