// Rows of sweeps: many small runs, in shared worker processes, stored as they end.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "performance/bench/bench.hpp"
#include "performance/bench/play.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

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
  constexpr bool kMeasuresWaits = false;  // as in a sweep
  return {play(kSmall, {}, 1, kMeasuresWaits).loop_seconds * kRuns, kRuns};
}

/// The CPU time of many short runs, against one run with the requests of them all.
Row short_runs_row(const std::string& family, int requests, int runs, double guarded_ratio) {
  const std::string file =
      fmt::format("{}/tests/performance/bench/scenarios/short/{}.yaml", CONCLAVE_SOURCE_DIR, family);
  const auto in_sweep = [=] {
    const conclave::Scratch scratch;
    std::ofstream(scratch.path() / "sweep.yaml")
        << fmt::format("scenario: '{}'\nrepetitions: {}\nmetrics: [performance.latency_ns.p50]\n", file, runs);
    return cpu_time_of({CONCLAVE_PROGRAM, "sweep", "run", scratch.path() / "sweep.yaml", "--jobs", "1", "--db",
                        scratch.path() / "sweep.sqlite"});
  };
  const auto with_seeds = [=] {
    return cpu_time_of({CONCLAVE_PROGRAM, "run", file, "--seeds", std::to_string(runs), "--jobs", "1"});
  };
  const auto in_one_run = [=] {
    const conclave::Scratch scratch;
    return cpu_time_of({CONCLAVE_PROGRAM, "run", file, "--no-trace", "--out", scratch.path() / "run", "--set",
                        fmt::format("agents.client.workload.requests={}", requests * runs)});
  };
  return {.title = fmt::format("sweep/{}: {} short runs", family, runs),
          .counts = "studies",
          .cases = {{"conclave", in_sweep}, {"with --seeds", with_seeds}, {"one run", in_one_run}},
          .targets = {as_guard(times_the_time(2, guarded_ratio)), as_guard(case_times_faster(1, 2, 1 / guarded_ratio))},
          .repeats = 3};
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
  return {{.title = "a sweep of small runs, from the shell, one worker",
           .counts = "runs",
           .cases = {{"1 worker", [] { return sweep(1); }},
                     {"2 workers", [] { return sweep(2); }},
                     {"simulation alone", simulations},
                     on_one_core({"1 worker on one core", [] { return sweep(1); }})},
           .targets = {{.against = 1,
                        .sense = Target::Sense::at_least,
                        .limit = kNoAim,
                        .unit = "of the two",
                        .figure = efficiency},
                       {.against = 2,
                        .sense = Target::Sense::at_most,
                        .limit = 15,
                        .unit = "ms more a run",
                        .figure = overhead_ms},
                       as_guard(case_times_faster(3, 2, 0.15))},
           .repeats = 5},
          short_runs_row("consensus", 100, 200, 2.0),
          short_runs_row("delivery", 100, 100, 1.75),
          short_runs_row("auction", 100, 30, 1.5),
          short_runs_row("hierarchy", 1, 200, 2.5)};
}

}  // namespace conclave::bench
