#include "run/judge/application_warnings.hpp"

#include <algorithm>
#include <iterator>

#include "core/assert.hpp"
#include "observe/fault_timeline.hpp"
#include "run/results/report.hpp"
#include "scenario/python/python_checks.hpp"
#include "scenario/python/python_files.hpp"

namespace conclave {

namespace {

std::int64_t integer_of_note(const Advisory& note, std::string_view name) {
  const auto found = std::ranges::find(note.values, name, &NamedValue::name);
  CONCLAVE_ASSERT(found != note.values.end());
  return std::get<std::int64_t>(found->content);
}

/// The checks that it leaves out also hold for programs that do nothing.
bool shows_application_work(const CheckResult& check) {
  return check.name != kExceptionCheck && check.name != kPythonWarningCheck && check.name != kApplicationStateCheck &&
         check.vacuity == Vacuity::none &&
         (check.verdict.cases ? check.verdict.cases->held + check.verdict.cases->violated > 0
                              : check.verdict.judged != 0);
}

/// kNever if no fault has triggered.
Time start_of_first_fault(const FaultTimeline& faults, const Report& report) {
  const Scenario& scenario = report.scenario;
  if (scenario.network.range) return kStartOfRun;
  if (report.injected_faults.empty()) return kNever;
  Time first = kNever;
  for (const LinkFault& fault : scenario.link_faults) first = std::min(first, fault.from);
  for (const OutageSection& outage : scenario.outages) first = std::min(first, Time(outage.at));
  for (const BehaviourFault& fault : scenario.faults) {
    for (const AgentId id : fault.agents) {
      if (!scenario.roster.truthful(id)) return kStartOfRun;
      for (const Downtime& downtime : faults.downtimes(id)) first = std::min(first, downtime.began);
      for (const Impairment& impairment : faults.impairments(id)) first = std::min(first, impairment.window.from);
    }
  }
  return first == kNever ? kStartOfRun : first;  // a user's behaviour need not say when it acts
}

}  // namespace

void promote_application_notes(const FaultTimeline& faults, Report& report) {
  const auto is_warning = [&](const Advisory& note) {
    if (note.kind == kLoggedConnectionError)
      return Time(Duration(integer_of_note(note, "time_ns"))) < start_of_first_fault(faults, report);
    return note.kind == kUnfinishedApplication && !report.result.end.interrupted &&
           integer_of_note(note, "exited") == 0 && std::ranges::none_of(report.checks, shows_application_work);
  };
  std::ranges::copy_if(report.notes, std::back_inserter(report.warnings), is_warning);
  std::erase_if(report.notes, is_warning);
}

}  // namespace conclave
