#include "simulator/run/judge/application_warnings.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/faults/fault_traits.hpp"
#include "observe/fault_timeline.hpp"
#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/scenario/python/python_checks.hpp"

namespace conclave {

namespace {

template <class Content>
const Content& value_of_note(const Advisory& note, std::string_view name) {
  const auto found = std::ranges::find(note.values, name, &NamedValue::name);
  CONCLAVE_ASSERT(found != note.values.end());
  return std::get<Content>(found->content);
}

/// The note says whose faults can explain the error, and in which period.
bool fault_explains_error(const Advisory& note, const FaultTimeline& faults, const FinishedRun& run) {
  const Scenario& scenario = run.scenario;
  if (scenario.network.range) return true;
  if (run.injected_faults.empty()) return false;

  const auto acts = [&](Time from, Time until) {
    return from <= Time(Duration(value_of_note<std::int64_t>(note, "time_ns"))) &&
           until >= Time(Duration(value_of_note<std::int64_t>(note, "since_ns")));
  };
  for (const LinkFault& fault : scenario.link_faults)
    if (acts(fault.from, fault.until)) return true;
  for (const OutageSection& outage : scenario.outages)
    if (acts(Time(outage.at), Time(outage.until.value_or(scenario.stop_at)))) return true;

  const auto& names = value_of_note<std::vector<std::string>>(note, "agents");
  for (const BehaviourFault& fault : scenario.faults) {
    if (benign_fault(fault.behaviour.name) == BenignFault::segments) continue;
    for (const AgentId id : fault.agents) {
      if (!names.empty() && std::ranges::count(names, scenario.roster.name(id)) == 0) continue;
      if (acts(fault.behaviour.window.from, fault.behaviour.window.until)) return true;
      for (const Downtime& downtime : faults.downtimes(id))
        if (acts(downtime.began, downtime.window.until)) return true;
    }
  }
  return false;
}

}  // namespace

void promote_application_notes(const FaultTimeline& faults, const FinishedRun& run, Advisories& advisories) {
  const auto is_warning = [&](const Advisory& note) {
    return note.kind == kLoggedConnectionError && !fault_explains_error(note, faults, run);
  };

  for (const Advisory& note : advisories.notes)
    if (is_warning(note)) advisories.warnings.emplace_back("logged_exception", note.text);
  std::erase_if(advisories.notes, is_warning);
}

}  // namespace conclave
