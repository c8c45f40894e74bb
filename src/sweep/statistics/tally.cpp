#include "sweep/statistics/tally.hpp"

#include <set>

namespace conclave {

void RunTally::add(const RunRecord& run) {
  VerdictTally::add(stored_verdict(run), {run.point, run.seed});
  by_status[run.status]++;
  without_results += !run.ok();
  for (const std::string& warning : std::set(run.warnings.begin(), run.warnings.end())) by_warning[warning]++;
  for (const std::string& note : std::set(run.notes.begin(), run.notes.end())) by_note[note]++;
}

}  // namespace conclave
