#include "run/determinism_check.hpp"

#include <fmt/format.h>

#include "process/interrupt.hpp"
#include "process/jobs.hpp"
#include "process/shell_word.hpp"
#include "run/judged_run.hpp"

namespace conclave {

std::optional<std::string> second_fingerprint(const Scenario& scenario) {
  hear_interrupts();
  return in_child([&] {
    Run run(scenario);
    return judge_run(scenario, run).result.fingerprint.text();
  });
}

bool is_repeated(const Hash128& first, const std::string& second, bool quiet) {
  if (first.text() == second) {
    if (!quiet) fmt::print("       a second run had the same fingerprint\n");
    return true;
  }
  fmt::print(stderr,
             "error: a second run had another fingerprint, {}: the run is not deterministic\n"
             "      = `{} diff` of the scenario with itself shows where the runs diverge\n",
             second, program_name());
  return false;
}

}  // namespace conclave
