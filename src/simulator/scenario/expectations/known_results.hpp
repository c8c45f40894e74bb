// Which entries of the metric catalogue the runs of one scenario can have.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/results/metric_catalogue.hpp"

namespace conclave {

struct Draft;
struct Scenario;

/// The kinds of work that `performance` could describe: that of `measure`, or else those that workloads offer, or else
/// those that protocols serve. It describes one only if there are not several.
std::vector<std::string> measured_kinds(const Scenario& scenario);

struct ResultAbsence {
  std::string problem;
  std::string hint;
  bool misspelt = false;  ///< false if another scenario can have the result
};

/// Why no run of the scenario has a path that the catalogue knows; nothing if one may have it.
std::optional<ResultAbsence> absence_of(const ResultLookup& result, const Scenario& scenario);

/// Requires the groups.
void check_measure(Draft& draft);

}  // namespace conclave
