// Rows for scenarios/thousands/: the CPU time and memory of the whole `conclave run` process.

#include <fmt/core.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>

#include "bench/bench.hpp"
#include "bench/process.hpp"
#include "process/scratch.hpp"

namespace conclave::bench {

namespace {

namespace fs = std::filesystem;

Measurement cpu_time_of_run(const fs::path& scenario) {
  const conclave::Scratch results;
  output_of({CONCLAVE_PROGRAM, "run", scenario.string(), "--no-trace", "--out", (results.path() / "run").string()});
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  const auto seconds_of = [](timeval time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  };
  return {seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime), 1};
}

Target at_most(double limit, std::string unit, double Measurement::*figure) {
  return {.against = 0,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = std::move(unit),
          .figure = [figure](const Medians& medians) { return medians[0].*figure; }};
}

}  // namespace

std::vector<Row> thousands_rows() {
  std::vector<fs::path> scenarios;
  for (const auto& entry : fs::directory_iterator(CONCLAVE_SOURCE_DIR "/scenarios/thousands"))
    if (entry.path().extension() == ".yaml") scenarios.push_back(entry.path());
  std::sort(scenarios.begin(), scenarios.end());
  std::vector<Row> rows;
  rows.reserve(scenarios.size());
  for (const fs::path& scenario : scenarios)
    rows.push_back({.title = fmt::format("thousands/{}, CPU time of the whole process", scenario.filename().string()),
                    .counts = "runs",
                    .cases = {{"conclave", [scenario] { return cpu_time_of_run(scenario); }}},
                    .targets = {at_most(30, "s", &Measurement::seconds), at_most(2048, "MiB", &Measurement::peak_mib)},
                    .repeats = 3});
  return rows;
}

}  // namespace conclave::bench
