// Entries of `faults` that name agents by the part they play: `replica[leader]`, `replica[next_leader]`.
#pragma once

#include <optional>
#include <vector>

#include "scenario/draft.hpp"

namespace conclave {

/// Such an entry as those that one would write with the agents' numbers: one for each leader, tied to the views that it
/// leads. Where leaders are elected it is about the proposals of all who may be. Any other entry comes back as it is.
/// None after reporting what is wrong. Requires the roster. `position` is that of the entry in `faults`.
std::vector<Value> spread_over_leaders(const Value& entry, std::size_t position, Draft& draft);

/// For a behaviour of `GROUP[leader]` that begins at a time and has no `when`: the selection `GROUP`. The engine finds
/// that leader during the run.
std::optional<Value> group_of_timed_leader(const Value& entry);

/// True for a name such as `replica[leader]` or `replica[next_leader]`.
bool is_leader_term(const Value& term);

}  // namespace conclave
