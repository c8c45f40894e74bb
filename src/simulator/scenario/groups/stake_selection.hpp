// Members that are selected by their share of a group's stake: `replica[stake < 1/3]`, `replica[smallest stake >=
// 25%]`, and `replica[rest]` for the others. In a group without stake, each member has the weight 1.
#pragma once

#include <optional>

#include "core/value.hpp"

namespace conclave {

struct Draft;

/// Returns an entry of `faults`, or the section `swarm`, with these selections replaced by the names of the members,
/// and notes the share of each. Returns nothing after an error, or if a key is left without agents. Requires the
/// roster.
std::optional<Value> with_stake_selections(const Value& entry, Draft& draft);

/// Beside a leader of given views, with_stake_selections() leaves `replica[rest]` as it is. This replaces it, in an
/// entry whose leaders have their names.
std::optional<Value> with_rest_beside_leaders(const Value& entry, Draft& draft);

/// True if the value has such a selection at any depth.
bool selects_by_stake(const Value& value);

}  // namespace conclave
