// The metric catalogue as `conclave explain` prints it.
#pragma once

#include <string>

namespace conclave {

/// The numbers that all families share, and how to list the others.
std::string metric_overview();

/// The results at or below a path, or with this last key. With `widely`, also outcomes' results with that key, and
/// those whose meaning has the word. Empty if there are none.
std::string metrics_named(const std::string& name, bool widely);

}  // namespace conclave
