// Creates the outcomes of a run, and collects their values after it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "simulator/run/judge/run_instances.hpp"
#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

using NamedOutcomes = std::vector<std::pair<std::string, std::unique_ptr<Outcome>>>;

/// Creates the outcomes of the scenario's families. They borrow from `instances`, and `detail`.
NamedOutcomes make_outcomes(const Scenario& scenario, RunInstances& instances, const ResultDetail& detail);

std::vector<const Outcome*> without_names(const NamedOutcomes& outcomes);

/// Returns the summary of each outcome. Its value goes to the file if there is one. The value is returned too if
/// there is no file, or if `expect` reads it.
std::vector<OutcomeResult> conclude_outcomes(const NamedOutcomes& outcomes, std::span<const InstanceResult> instances,
                                             const FinishedRun& run, Output* file, Advisories& advisories);

}  // namespace conclave
