// The entries of `faults` and `outages` of a resolved scenario, as one list.
#pragma once

#include <string>
#include <vector>

#include "core/time_window.hpp"
#include "core/value.hpp"

namespace conclave {

struct ListedFault {
  enum class Type { behaviour, link, outage };
  Type type = Type::behaviour;
  std::string entry;  ///< `faults[2]`
  std::string name;   ///< of the behaviour or link rule; empty for an outage
  std::string what;   ///< `partition between seller and bidder`
  std::string when;   ///< ` from 800ms`; empty for the whole run
  TimeWindow window;
};

/// The faults in their order, then the outages. Entries that are no maps have no name.
std::vector<ListedFault> list_faults(const Value& resolved);

}  // namespace conclave
