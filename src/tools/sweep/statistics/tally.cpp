#include "tools/sweep/statistics/tally.hpp"

#include <set>

namespace conclave {

void RunTally::add(const RunRecord& run) {
  RunVerdict verdict = stored_verdict(run);
  VerdictTally::add(verdict, {run.point, run.seed});

  for (RunAdvisory& advisory : verdict.advisories)
    if (advisory.kind != kOtherAdvisory) advisory.topic = advisory.kind;
  by_kind.add(verdict, {run.point, run.seed});

  by_status[run.status]++;
  without_results += !run.ok();
  for (const std::string& warning : std::set(run.warnings.begin(), run.warnings.end())) by_warning[warning]++;
  for (const std::string& note : std::set(run.notes.begin(), run.notes.end())) by_note[note]++;
}

}  // namespace conclave
