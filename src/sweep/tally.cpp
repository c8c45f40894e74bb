#include "sweep/tally.hpp"

#include <set>
#include <utility>

namespace conclave {

void RunTally::add(const RunRecord& run) {
  runs++;
  by_status[run.status]++;
  without_results += !run.ok();
  with_failed_checks += run.verdict == "fail";
  with_warnings += !run.warnings.empty();
  with_notes += !run.notes.empty();
  std::set<std::string> counted;  // a scenario can list a checker twice
  for (const FailedCheck& failed : run.failed_checks) {
    if (!counted.insert(failed.name).second) continue;
    Check& check = by_check[failed.name];
    if (check.runs++ > 0 && std::pair(check.first.point, check.first.seed) < std::pair(run.point, run.seed)) continue;
    check.first = {.point = run.point, .seed = run.seed};
    check.detail = failed.detail;
  }
  for (const std::string& warning : std::set(run.warnings.begin(), run.warnings.end())) by_warning[warning]++;
  for (const std::string& note : std::set(run.notes.begin(), run.notes.end())) by_note[note]++;
}

}  // namespace conclave
