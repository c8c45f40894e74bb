#include "simulator/run/judge/faults_after_work.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/units.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

bool restarts_agent(const ListedFault& fault) {
  if (fault.type == ListedFault::Type::outage) return fault.window.until != kNever;
  return fault.type == ListedFault::Type::behaviour && benign_fault(fault.name) == BenignFault::restart;
}

/// A user's checker or component can examine anything. An agent that has lost its state can repeat or contradict what
/// it has done, which every safety check examines.
bool may_be_examined(const TriggeredFault& fault, const Scenario& scenario) {
  const auto examines = [&fault](const CheckerCatalog::Chosen& check) {
    const ComponentInfo& checker = *find_component(CheckerKind::kName, check.name);
    const PropertyKind property = checker.traits.checker.property;
    return !checker.built_in || checker.traits.instance.examines_faults ||
           (property == PropertyKind::durability && restarts_agent(fault.listed)) ||
           (property == PropertyKind::safety && fault.loses_state);
  };
  const auto has_own_component = [](const GroupSection& group) {
    return std::ranges::any_of(stack_components(group),
                               [](const StackComponent& component) { return !component.info->built_in; });
  };
  return std::ranges::any_of(scenario.checks, examines) || std::ranges::any_of(scenario.groups, has_own_component);
}

/// Latencies vary with the seed, so the work could have lasted longer by about the longest of them.
bool may_meet_work(const ListedFault& fault, Time work_end, const RunEvidence& evidence) {
  Duration longest{};
  for (const WorkLedger::Entry& entry : evidence.ledger.entries())
    if (entry.account->kind().role != WorkRole::auxiliary)
      longest = std::max(longest, entry.account->latency(evidence.ledger.end()).max);

  const Time from = fault.window.from;
  return from <= work_end + longest || may_offer_by_chance(evidence.run.scenario, from - longest);
}

/// An agent that has missed work and restarts after its end must still catch up, which later faults can disturb.
bool recovery_follows(Time work_end, std::span<const TriggeredFault> faults) {
  return std::ranges::any_of(faults, [work_end](const TriggeredFault& triggered) {
    const ListedFault& fault = triggered.listed;
    return restarts_agent(fault) && triggered.first_effect <= work_end && fault.window.until > work_end &&
           fault.window.until != kNever;
  });
}

}  // namespace

Advisories find_faults_after_work(const RunEvidence& evidence, std::span<const TriggeredFault> faults) {
  const WorkLedger& ledger = evidence.ledger;
  const Scenario& scenario = evidence.run.scenario;
  const auto has_other_work = [](const WorkLedger::Entry& entry) {
    return entry.left_out.byzantine + entry.count.excused > 0;
  };
  if (evidence.run.result.end.interrupted || faults.empty() || std::ranges::any_of(ledger.entries(), has_other_work))
    return {};

  Time last = kStartOfRun;
  for (const WorkLedger::Entry& entry : ledger.entries())
    if (entry.account->kind().role != WorkRole::auxiliary)
      last = std::max(last, entry.account->active_until(ledger.end()));

  const bool is_excused = has_generated_faults(scenario) || recovery_follows(last, faults);

  // One finding suffices, and a warning takes precedence.
  Advisories found;
  for (const TriggeredFault& triggered : faults) {
    const ListedFault& fault = triggered.listed;
    const Time first_effect = triggered.first_effect;
    if (last == kStartOfRun || first_effect <= last) continue;

    const std::string start =
        fault.window.from > last ? "began" : fmt::format("first acted at {},", rounded(first_effect - kStartOfRun));
    const std::string text = fmt::format("{}{} {} after all work had ended, at {}, so ", fault.what, fault.when, start,
                                         rounded(last - kStartOfRun));
    const NamedValues values{{"option", fault.entry}, {"time_ns", last}};

    if (!is_excused && !may_be_examined(triggered, scenario) && !may_meet_work(fault, last, evidence))
      return {.warnings = {{"fault_after_work", text + "it tested nothing", values}}};
    if (found.notes.empty()) found.note("fault_after_work", text + "no latency or throughput shows it", values);
  }
  return found;
}

}  // namespace conclave
