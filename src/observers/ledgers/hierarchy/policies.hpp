// The options of a hierarchy's members that change what its observers may expect.
#pragma once

#include <string>

#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"

namespace conclave {

/// True if the root leaves the members that it does not need without a place.
inline bool keeps_spares(const NetworkEstimate& estimate, const Group& members) {
  return option_in<std::string>(estimate.options(members.name, members.protocol), "staffing") == "fewest";
}

/// True if the first failed task must stop its job.
inline bool stops_failed_jobs(const NetworkEstimate& estimate, const Group& members) {
  return option_in<std::string>(estimate.options(members.name, members.protocol), "on_failure") == "stop_job";
}

}  // namespace conclave
