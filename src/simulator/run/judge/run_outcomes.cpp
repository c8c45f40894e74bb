#include "simulator/run/judge/run_outcomes.hpp"

#include <string_view>

#include "core/component.hpp"
#include "core/text/json_sink.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/instance_outcomes.hpp"
#include "simulator/run/results/usage/measurement_period.hpp"

namespace conclave {

namespace {

nlohmann::ordered_json totals_of(const std::string& name, const Outcome& outcome,
                                 std::span<const InstanceResult> instances, const RunEnd& end) {
  nlohmann::ordered_json totals = outcome.value(end);
  InstanceOutcomes::add_up(name, instances, totals);
  return totals;
}

/// Gives the sink the object of outcome.json.
void write_outcomes(const NamedOutcomes& outcomes, std::span<const InstanceResult> instances, const RunEnd& end,
                    JsonSink& sink) {
  sink.begin_object();
  for (const auto& [name, outcome] : outcomes) {
    const RunEnd own_end = end_for(*outcome, end);
    if (outcome->write_member(name, own_end, sink)) continue;
    if (nlohmann::ordered_json value = totals_of(name, *outcome, instances, own_end); !value.is_null())
      sink.member(name, std::move(value));
  }
  sink.end();
}

}  // namespace

NamedOutcomes make_outcomes(const Scenario& scenario, RunInstances& instances, const ResultDetail& detail) {
  RunContexts& contexts = instances.contexts();
  NamedOutcomes outcomes;
  for (const std::string& name : OutcomeCatalog::names()) {
    if (!has_family(scenario, find_component(OutcomeKind::kName, name)->family)) continue;

    Diagnostics none;
    const RunFacts& facts =
        contexts.add(instances.observer_facts().of(OutcomeKind::kName, name), &contexts.add_demand());
    outcomes.emplace_back(name, OutcomeCatalog::configure(name, Value(), none).make(facts));
    outcomes.back().second->set_result_detail(detail);
  }
  return outcomes;
}

std::vector<const Outcome*> without_names(const NamedOutcomes& outcomes) {
  std::vector<const Outcome*> observed;
  for (const auto& [name, outcome] : outcomes) observed.push_back(outcome.get());
  return observed;
}

std::vector<OutcomeResult> conclude_outcomes(const NamedOutcomes& outcomes, std::span<const InstanceResult> instances,
                                             const FinishedRun& run, Output* file, Advisories& advisories) {
  const RunEnd& end = run.result.end;
  if (file) {
    stream_json([&](JsonSink& sink) { write_outcomes(outcomes, instances, end, sink); },
                [&](std::string_view piece) { file->write(piece); });
    file->write("\n");
  }

  std::vector<OutcomeResult> results;
  for (const auto& [name, outcome] : outcomes) {
    const bool keeps_value = !file || has_value_within(run.expect, "outcome." + name);
    const RunEnd own_end = end_for(*outcome, end);
    results.push_back(
        {name, keeps_value ? totals_of(name, *outcome, instances, own_end) : nlohmann::ordered_json(),
         InstanceOutcomes::is_summed(name, instances) ? SummaryFigures() : outcome->summary_figures(own_end)});
    summarise_declared_figures(*outcome, own_end, results.back(), advisories);
  }
  return results;
}

}  // namespace conclave
