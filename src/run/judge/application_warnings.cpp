#include "run/judge/application_warnings.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "observe/fault_timeline.hpp"
#include "run/results/report.hpp"
#include "scenario/python/python_checks.hpp"
#include "scenario/python/python_files.hpp"

namespace conclave {

namespace {

template <class Content>
const Content& value_of_note(const Advisory& note, std::string_view name) {
  const auto found = std::ranges::find(note.values, name, &NamedValue::name);
  CONCLAVE_ASSERT(found != note.values.end());
  return std::get<Content>(found->content);
}

/// The checks that it leaves out also hold for programs that do nothing.
bool shows_application_work(const CheckResult& check) {
  return check.name != kExceptionCheck && check.name != kPythonWarningCheck && check.name != kApplicationStateCheck &&
         check.vacuity == Vacuity::none &&
         (check.verdict.cases ? check.verdict.cases->held + check.verdict.cases->violated > 0
                              : check.verdict.judged != 0);
}

/// The note says whose faults can explain the error, and in which period.
bool fault_explains_error(const Advisory& note, const FaultTimeline& faults, const Report& report) {
  const Scenario& scenario = report.scenario;
  if (scenario.network.range) return true;
  if (report.injected_faults.empty()) return false;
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

void promote_application_notes(const FaultTimeline& faults, Report& report) {
  const auto is_warning = [&](const Advisory& note) {
    if (note.kind == kLoggedConnectionError) return !fault_explains_error(note, faults, report);
    return note.kind == kUnfinishedApplication && !report.result.end.interrupted &&
           value_of_note<std::int64_t>(note, "exited") == 0 &&
           std::ranges::none_of(report.checks, shows_application_work);
  };
  for (const Advisory& note : report.notes)
    if (is_warning(note))
      report.warnings.push_back(note.kind == kLoggedConnectionError ? Advisory("logged_exception", note.text) : note);
  std::erase_if(report.notes, is_warning);
}

}  // namespace conclave
