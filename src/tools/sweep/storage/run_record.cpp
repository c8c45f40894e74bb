#include "tools/sweep/storage/run_record.hpp"

#include <algorithm>
#include <utility>

#include "simulator/run/results/verdicts/advisory_json.hpp"

namespace conclave {

std::string table_line(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  std::ranges::replace(text, '\n', ' ');
  return text;
}

void store_verdict(const RunVerdict& verdict, RunRecord& run) {
  run.status = verdict.has_result()                   ? kRunOk
               : verdict.status == RunStatus::invalid ? kRunRefused
                                                      : name_of(verdict.status);
  run.reason = table_line(verdict.reason);
  if (!verdict.has_result()) return;

  run.verdict = verdict.status == RunStatus::passed ? "pass" : "fail";
  run.fingerprint = verdict.fingerprint;
  run.decisions_fingerprint = verdict.decisions_fingerprint;

  for (const CheckVerdict& check : verdict.checks)
    if (check.state != CheckState::holds)
      run.failed_checks.push_back({check.name, table_line(check.detail), check.state});
  for (const RunAdvisory& advisory : verdict.advisories) {
    auto& texts = advisory.level == AdvisoryLevel::note ? run.notes : run.warnings;
    texts.push_back(table_line(advisory.text));
  }
  for (const ExpectationResult& missed : verdict.missed_expectations())
    run.missed_expectations.push_back({missed.name, {table_line(missed.detail())}});
}

RunVerdict stored_verdict(const RunRecord& run) {
  using enum RunStatus;
  const RunStatus status = run.ok()                         ? (run.verdict == "pass" ? passed : failed)
                           : run.status == kRunRefused      ? invalid
                           : run.status == kRunTimedOut     ? timed_out
                           : run.status == kRunOutOfMemory  ? out_of_memory
                           : run.status == kRunMachineFault ? machine_fault
                                                            : crashed;
  return {.status = status,
          .reason = run.reason,
          .seed = run.seed,
          .fingerprint = run.fingerprint,
          .decisions_fingerprint = run.decisions_fingerprint,
          .checks = run.failed_checks,
          .advisories = stored_advisories(run.warnings, run.notes, run.advisories),
          .expectations = run.missed_expectations};
}

CheckVerdict stored_failure(std::string name, std::string detail) {
  const CheckState state = detail.starts_with(kVacuousPrefix) ? CheckState::vacuous : CheckState::violated;
  return {std::move(name), std::move(detail), state};
}

}  // namespace conclave
