#include "simulator/run/judge/missing_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "simulator/scenario/python/python_application.hpp"

namespace conclave {

namespace {

const ComponentInfo& protocol_of_group(const GroupSection& group) {
  return *find_component(ProtocolKind::kName, group.protocol.name);
}

bool names_workload_as_read(const ComponentInfo& protocol) {
  return protocol.traits.reads.find("workload") != std::string_view::npos;
}

/// An application is a program. So is a protocol in Python if none of the user's handlers has waited in vain.
bool has_run_program(const Scenario& scenario, const Advisories& of_checks) {
  const bool has_idle_handler = std::ranges::count(of_checks.notes, "unreached_code", &Advisory::kind) > 0;
  return std::ranges::any_of(scenario.groups, [&](const GroupSection& group) {
    return group.protocol.name == kPythonApplication || (!protocol_of_group(group).source.empty() && !has_idle_handler);
  });
}

bool has_any_activity(const FinishedRun& run) {
  const Metrics& metrics = run.result.metrics;
  // The timers of faults cannot be told from those of layers, and the start of a crash is no activity.
  const std::uint64_t timers = run.scenario.faults.empty() ? metrics.timers_fired : metrics.protocol_timers_fired;
  return metrics.messages_sent + timers + metrics.computations + metrics.transfers_begun > 0;
}

/// Returns the built-in protocol that offers work to the other agents of this family, or null.
const ComponentInfo* client_of_family(std::string_view family) {
  for (const ComponentInfo& info : all_components()) {
    const Traits& traits = info.traits;
    if (info.built_in && info.kind == ProtocolKind::kName && info.family == family && names_workload_as_read(info) &&
        (traits.client || traits.submits_jobs || traits.instance.leads))
      return &info;
  }
  return nullptr;
}

std::string remedy_for_missing_work(const Scenario& scenario) {
  constexpr std::string_view kWorkload = "a `workload`, such as `workload: { requests: 10 }`";
  const auto has_workload = [](const GroupSection& group) { return group.workload.has_value(); };
  if (std::ranges::any_of(scenario.groups, has_workload)) return {};

  for (const GroupSection& group : scenario.groups)
    if (const ComponentInfo& protocol = protocol_of_group(group);
        !protocol.traits.serves.empty() && names_workload_as_read(protocol))
      return fmt::format("give `{}` {}", group.name, kWorkload);

  for (const GroupSection& group : scenario.groups) {
    const ComponentInfo& protocol = protocol_of_group(group);
    if (const ComponentInfo* client = protocol.traits.serves.empty() ? client_of_family(protocol.family) : nullptr)
      return fmt::format("add a group with `stack: [{}]` and {}", client->name, kWorkload);
  }

  // A protocol that does not declare what it reads may read a workload too.
  for (const GroupSection& group : scenario.groups)
    if (const ComponentInfo& protocol = protocol_of_group(group);
        protocol.traits.reads.empty() || names_workload_as_read(protocol))
      return fmt::format("give `{}` {}", group.name, kWorkload);
  return {};
}

}  // namespace

void add_missing_work(const FinishedRun& run, const Measurements& measurements, Verdicts& verdicts) {
  const auto is_offered = [](const WorkCount& work) { return work.offered > 0; };
  if (run.result.end.interrupted || run.result.metrics.requests > 0 ||
      std::ranges::any_of(measurements.work, is_offered))
    return;

  const MissingWork missing{
      .is_run_idle = !has_any_activity(run) && !has_run_program(run.scenario, verdicts.advisories),
      .remedy = remedy_for_missing_work(run.scenario)};
  for (CheckResult& check : verdicts.checks) {
    const bool is_explained = check.facts().is_run_untested && !check.passes() && !missing.remedy.empty();
    if (!missing.is_run_idle && !is_explained) continue;

    CheckFacts facts = check.facts();
    facts.missing_work = missing;
    check = check.with(std::move(facts));
  }
}

}  // namespace conclave
