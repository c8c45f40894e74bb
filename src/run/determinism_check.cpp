#include "run/determinism_check.hpp"

#include <fmt/format.h>

#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "run/judged_run.hpp"

namespace conclave {

std::optional<std::string> second_fingerprint(std::uint64_t seed, std::string_view input) {
  hear_interrupts();
  return reexecute(std::to_string(seed), input);
}

std::optional<SecondRun> SecondRun::requested() {
  std::optional<Reexecution> process = Reexecution::take();
  if (!process) return std::nullopt;
  SecondRun second;
  second.process_ = std::move(*process);
  return second;
}

void SecondRun::perform(const Scenario& scenario) const {
  Run run(scenario);
  hear_interrupts();
  RunOptions options;
  options.poll = [](Time) { return interrupt_asked.load(); };
  process_.reply(judge_run(scenario, run, std::move(options)).result.fingerprint.text());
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
