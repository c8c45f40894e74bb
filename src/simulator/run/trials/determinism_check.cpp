#include "simulator/run/trials/determinism_check.hpp"

#include <fmt/format.h>

#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/judge/judged_run.hpp"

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
  PreparedRun run(scenario);
  hear_interrupts();
  RunOptions options;
  options.poll = [](Time) { return interrupt_asked.load(); };
  process_.reply(perform_run(run, {.options = std::move(options)}).result.fingerprint.text());
}

void check_determinism(Report& report, const std::string& second) {
  if (report.result.end.interrupted || report.result.fingerprint.text() == second) return;
  report.verdicts.checks.push_back(
      {"deterministic", {.holds = false, .detail = fmt::format("a second run had another fingerprint, {}", second)}});
}

void print_determinism(const Report& report, const std::string& second, bool quiet) {
  if (report.result.fingerprint.text() == second) {
    if (!quiet) fmt::print("       a second run had the same fingerprint\n");
    return;
  }
  fmt::print(stderr,
             "error: a second run had another fingerprint, {}: the run is not deterministic\n"
             "      = `{} diff` of the scenario with itself shows where the runs diverge\n",
             second, program_name());
}

}  // namespace conclave
