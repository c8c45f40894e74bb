// Rows for scenarios/thousands/: the CPU time and memory of the whole `conclave run` process.

#include <fmt/format.h>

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
  return cpu_time_of(
      {CONCLAVE_PROGRAM, "run", scenario.string(), "--no-trace", "--out", (results.path() / "run").string()});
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
                    .targets = {at_most(30, "s", &Measurement::seconds),
                                at_most(scenario.stem() == "auction" ? 250 : 2048, "MiB", &Measurement::peak_mib)},
                    .repeats = 3});
  return rows;
}

}  // namespace conclave::bench
