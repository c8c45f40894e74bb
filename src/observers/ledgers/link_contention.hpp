// When flows competed for the core links. No event shows that, so the engine reports it after the run.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"

namespace conclave {

/// A period in which several flows shared a link and kept it busy for most of the time.
struct ContendedPeriod {
  TimeWindow window;
  double utilisation = 0;
};

/// The periods of each link, by its name. They are in the order of time.
using LinkContention = std::map<std::string, std::vector<ContendedPeriod>>;

}  // namespace conclave
