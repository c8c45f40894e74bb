// `--twice`: checks that a run is reproducible by comparing it with a second one. The second run takes place in a newly
// loaded process, because a fork shares addresses and hash seeds and would hide a dependence on them.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

#include "simulator/process/reexec.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Runs this process's command line again, which must lead to SecondRun::perform(), and returns the fingerprint of
/// its events and of users' outcomes. `input` is what this process has read from standard input. Returns nothing after
/// an interrupt. Throws std::runtime_error.
std::optional<std::string> second_fingerprint(std::uint64_t seed, std::string_view input = {});

/// The task of the process that second_fingerprint() has started.
class SecondRun {
 public:
  /// Returns nothing in any other process.
  static std::optional<SecondRun> requested();
  std::uint64_t seed() const { return std::stoull(process_.request); }
  /// Runs the scenario without writing results, and reports its fingerprint. `detail` is that of the first run.
  void perform(const Scenario& scenario, const ResultDetail& detail = {}) const;

 private:
  Reexecution process_;
};

/// Adds the failed check `deterministic` to the report of a finished run that differs from `second`. A run that has
/// streamed its outcomes passes their file, which is rewound afterwards.
void check_determinism(Report& report, const std::string& second, std::istream* streamed_outcomes = nullptr);

/// Prints an error if check_determinism() has found a difference, and otherwise a confirmation unless `quiet`.
void print_determinism(const Report& report, bool quiet);

}  // namespace conclave
