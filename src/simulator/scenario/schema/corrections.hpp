// Edits that may remove an error from a document, and that keep what the user wrote: the same key in another map, a
// synonym in the same map, or the component that a word names. An edit that merely loads could give a wrong result that
// passes. remedies.hpp offers an edit only after it has loaded the edited document.
#pragma once

#include <string>
#include <vector>

#include "simulator/scenario/schema/key_homes.hpp"

namespace conclave {

/// An edit that replaces the mistaken entry of a map.
struct Correction {
  ValuePath target;         ///< a map, which gets the entries of `content`, or a list, which gets it as an item
  std::string target_name;  ///< see KeyHome::name
  Value content;
  std::size_t rank = 0;   ///< the most plausible corrections have the lowest rank
  std::string meaning{};  ///< a line that describes the proposed key or component; empty if there is no new one
};

/// Returns the key with the first sentence of its description.
std::string key_meaning(const ParamTable::Param& key);

/// Returns the names of the groups, with those of clients last.
std::vector<std::string> written_group_names(const Value& document);

/// The entry of `faults` or of a swarm's `draw` in which the map at this path lies. Empty if there is none.
ValuePath fault_around(const Value& document, const ValuePath& path);

/// Returns the corrections for the entry at `mistake`, whose key is unknown, in the order of their ranks.
std::vector<Correction> key_corrections(const Value& document, const ValuePath& mistake,
                                        const std::vector<KeyHome>& homes);

/// Returns the corrections for the entry at `mistake`, whose value is the rejected scalar `word` or a list with it, in
/// the order of their ranks.
std::vector<Correction> value_corrections(const Value& document, const ValuePath& mistake, const Value& word,
                                          const std::vector<KeyHome>& homes);

}  // namespace conclave
