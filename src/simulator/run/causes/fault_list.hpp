// The entries of `faults` and `outages` of a resolved scenario, as one list.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "core/value.hpp"

namespace conclave {

struct ListedFault {
  enum class Type { behaviour, link, outage };
  Type type = Type::behaviour;
  std::string entry;  ///< An example is `faults[2]`.
  std::string name;   ///< The name of the behaviour or link rule; empty for an outage.
  std::string what;   ///< An example is `partition between seller and bidder`.
  std::string when;   ///< An example is ` from 800ms`. It is empty for the whole run.
  TimeWindow window;
  bool selective = false;  ///< it selects messages or steps by `when`, so its window says little
  std::string amounts{};   ///< An example is `, by 50ms, spread 5ms`. It is empty for a fault without quantities.
};

/// Describes one entry. It sets all members but `entry`.
ListedFault listed_fault(const Value& entry, bool outage);
/// The faults in their order, then the outages. Entries that are no maps have no name.
std::vector<ListedFault> list_faults(const Value& resolved);

/// What replaces an entry in a run without it. That is nothing, unless the entry fixes the error of a clock: then the
/// clock becomes perfect, because a sampled error could have the same effect.
std::optional<Value> neutral_fault(Value entry);

}  // namespace conclave
