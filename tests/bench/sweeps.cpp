// Rows of sweeps: many small runs, in shared worker processes, stored as they end.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "bench/bench.hpp"
#include "bench/play.hpp"
#include "bench/process.hpp"

namespace conclave::bench {

namespace {

namespace fs = std::filesystem;

/// So many that the start of the program, which has a row of its own, is a hundredth of the time.
constexpr int kRuns = 2000;

constexpr const char* kSmall =
    "platform: { star: { hosts: 5, latency: 500us } }\n"
    "crypto: { signatures: modelled }\n"
    "agents:\n"
    "  - { group: replica, count: 4, stack: [pbft] }\n"
    "  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 10ms } }\n"
    "checks: [agreement, validity, integrity, progress]\n";

/// All of `conclave sweep run`, from its start to its end.
Measurement sweep(int jobs) {
  const fs::path folder = fs::temp_directory_path() / fmt::format("conclave-bench-sweep-{}", getpid());
  fs::create_directories(folder);
  std::ofstream(folder / "small.yaml") << "seed: 1\nstop_at: 10s\n" << kSmall;
  std::ofstream(folder / "sweep.yaml") << fmt::format(
      "scenario: small.yaml\nparameters: [ {{ grid: {{ platform.star.latency: "
      "{{ range: 100us..1ms, count: 20 }} }} }} ]\nrepetitions: {}\n",
      kRuns / 20);
  const Stopwatch all;
  output_of({CONCLAVE_PROGRAM, "sweep", "run", (folder / "sweep.yaml").string(), "--jobs", fmt::format("{}", jobs),
             "--db", (folder / "sweep.sqlite").string()});
  const Measurement measured{all.seconds(), kRuns};
  fs::remove_all(folder);
  return measured;
}

/// The event loops of as many runs, and nothing else.
Measurement simulations() {
  return {play(kSmall).loop_seconds * kRuns, kRuns};
}

}  // namespace

std::vector<Row> sweep_rows() {
  const auto efficiency = [](const Medians& medians) {
    return std::min(medians[0].seconds, medians[3].seconds) / medians[1].seconds /
           2;  // against the faster single worker
  };
  const auto overhead_ms = [](const Medians& medians) {
    return (medians[0].seconds - medians[2].seconds) / kRuns * 1e3;
  };
  return {
      {.title = "a sweep of small runs, from the shell, one worker",
       .counts = "runs",
       .cases = {{"1 worker", [] { return sweep(1); }},
                 {"2 workers", [] { return sweep(2); }},
                 {"simulation alone", simulations},
                 on_one_core({"1 worker on one core", [] { return sweep(1); }})},
       .targets =
           {{.against = 1, .sense = Target::Sense::at_least, .limit = 0.95, .unit = "of the two", .figure = efficiency},
            {.against = 2,
             .sense = Target::Sense::at_most,
             .limit = 15,
             .unit = "ms more a run",
             .figure = overhead_ms},
            as_guard(case_times_faster(3, 2, 0.15))},
       .repeats = 5}};
}

}  // namespace conclave::bench
