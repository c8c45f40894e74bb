// Rows for docs/examples/thousands/, and for the same sizes under sustained load: the CPU time and memory of the whole
// `conclave run` process.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <limits>
#include <utility>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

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

/// A whole run of a scenario in tests/performance/bench/scenarios/thousand/. Its work is the number of delivered
/// messages.
Case loaded_run(std::string name, std::string_view scenario, std::vector<std::string> settings = {}) {
  return {std::move(name), [file = fmt::format("thousand/{}", scenario), settings = std::move(settings)] {
            return messages_of_run(file, settings);
          }};
}

/// The cases differ in their numbers of messages, by design.
Row loaded_row(std::string_view title, std::vector<Case> cases, std::vector<Target> targets) {
  return {.title = fmt::format("loaded/{}", title),
          .counts = "messages",
          .cases = std::move(cases),
          .targets = std::move(targets),
          .repeats = 3,
          .alike = std::numeric_limits<double>::infinity()};
}

Target time_per_message(std::size_t ours, std::size_t other, double limit) {
  return {.against = other,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = "× the time per message",
          .figure = [=](const Medians& medians) { return medians[other].rate() / medians[ours].rate(); },
          .ours = ours};
}

Target whole_time(double limit) {
  return grows_at_most(1, limit, "× the time", &Measurement::seconds);
}

std::vector<std::string> hierarchy_of(std::uint32_t members) {
  return {fmt::format("agents.member.count={}", members), fmt::format("platform.regions.hosts={}", members / 4 + 1),
          fmt::format("agents.owner.job_owner.job.tasks={}", members / 5)};
}

std::vector<Row> loaded_rows() {
  return {
      loaded_row("shared_links: 1000 PBFT replicas on racks and in regions against a star",
                 {loaded_run("star", "votes_on_star"), loaded_run("racks", "votes_on_racks"),
                  loaded_run("regions", "votes_in_regions")},
                 {time_per_message(1, 0, 3), time_per_message(2, 0, 3)}),
      loaded_row("families: 1000 agents in four regions, with loss and faulty agents",
                 {loaded_run("raft", "raft"), loaded_run("hierarchy", "hierarchy"),
                  loaded_run("contract_net", "contract_net")},
                 {time_per_message(1, 0, 3), time_per_message(2, 0, 3)}),
      loaded_row("hierarchy_size: 3000 members against 100, with the same load per member",
                 {loaded_run("3000 members", "hierarchy", hierarchy_of(3000)),
                  loaded_run("100 members", "hierarchy", hierarchy_of(100))},
                 {time_per_message(0, 1, 2)}),
      loaded_row("hierarchy_crashes: 5000 members against 1000, over TCP with 10% crashes",
                 {loaded_run("5000 members", "hierarchy_crashes", hierarchy_of(5000)),
                  loaded_run("1000 members", "hierarchy_crashes")},
                 {time_per_message(0, 1, 2)}),
      loaded_row("atomic_broadcast: 300 members against Raft under `exactly_once`",
                 {loaded_run("conclave", "atomic_broadcast"), loaded_run("raft", "reliable_raft")}, {whole_time(2)}),
      loaded_row("pipeline_causal: 1005 agents with `causal` against `fifo`",
                 {loaded_run("conclave", "pipeline_causal"), loaded_run("fifo", "pipeline_without_crashes")},
                 {whole_time(2)})};
}

}  // namespace

std::vector<Row> thousands_rows() {
  std::vector<fs::path> scenarios{CONCLAVE_SOURCE_DIR "/scenarios/thousands/hierarchy_churn.yaml",
                                  CONCLAVE_SOURCE_DIR "/tests/performance/bench/scenarios/four_families.yaml"};
  for (const auto& entry : fs::directory_iterator(CONCLAVE_SOURCE_DIR "/docs/examples/thousands"))
    if (entry.path().extension() == ".yaml") scenarios.push_back(entry.path());
  std::sort(scenarios.begin(), scenarios.end());
  std::vector<Row> rows = loaded_rows();
  rows.reserve(rows.size() + scenarios.size());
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
