// The protocol steps to which a message belongs. `when` looks into the same parts as `kinds` (bundled_messages.hpp).
// A part that quotes other messages, as gossip quotes votes, also belongs to their steps, although it has its own kind.
#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "core/messages/bundled_messages.hpp"

namespace conclave {

/// True if `holds` is true for a part of the message, or for a message that a part quotes.
template <class Predicate>
bool any_step(const Record& message, const Predicate& holds) {
  return any_part(message, [&holds](const Record& part) -> bool {
    if (holds(part)) return true;
    if (is_bundle(*part.type)) return false;

    for (std::size_t at = 0; const Record* quoted = part.forwarded_message(at); at++)
      if (any_step(*quoted, holds)) return true;
    return false;
  });
}

inline void add_phases_of(const Record& message, std::set<std::string, std::less<>>& phases) {
  any_step(message, [&phases](const Record& part) {
    if (const std::string_view phase = part.meaning().phase; !phase.empty() && !phases.contains(phase))
      phases.emplace(phase);
    return false;
  });
}

}  // namespace conclave
