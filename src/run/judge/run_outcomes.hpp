// Creates the outcomes of a run, and collects their values after it.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "run/judge/run_instances.hpp"
#include "run/results/report.hpp"
#include "trace/output.hpp"

namespace conclave {

using NamedOutcomes = std::vector<std::pair<std::string, std::unique_ptr<Outcome>>>;

/// Creates the outcomes of the scenario's families. They borrow `detail`.
NamedOutcomes make_outcomes(const Scenario& scenario, const ObserverFacts& facts, const ResultDetail& detail);

std::vector<const Outcome*> without_names(const NamedOutcomes& outcomes);

/// Adds the summary of each outcome to the report. Its value goes to the file if there is one, and otherwise to the
/// report. Requires the report's instances.
void add_outcomes(const NamedOutcomes& outcomes, Output* file, Report& report);

}  // namespace conclave
