#include "performance/bench/play.hpp"

#include <algorithm>
#include <fstream>
#include <optional>
#include <stdexcept>

#include "performance/bench/process.hpp"
#include "simulator/engine/system/cores.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/judge/judged_run.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/trace/format/trace_writer.hpp"

namespace conclave::bench {

namespace {

constexpr const char* kScenarioHead = "title: benchmark\nseed: 1\nstop_at: 1h\n";

Scenario load(const std::string& yaml) {
  const std::string file = std::string(CONCLAVE_SOURCE_DIR) + "/tests/performance/bench/bench.yaml";
  Loaded loaded = load_scenario_text(kScenarioHead + yaml, file);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  return std::move(*loaded.scenario);
}

/// Does nothing if the scenario has a protocol of agents.cpp, which no program has.
void play_through_program(const std::string& yaml, bool traced, unsigned threads) {
  const auto synthetic = [](const GroupSection& group) { return group.protocol.name.starts_with("bench_"); };
  if (std::ranges::any_of(load(yaml).groups, synthetic)) return;
  const conclave::Scratch scratch;
  const std::string file = scratch.path() / "bench.yaml";
  std::ofstream(file) << kScenarioHead << yaml;
  cpu_time_of({CONCLAVE_PROGRAM, "run", file, traced ? "--trace" : "--no-trace", "--threads", std::to_string(threads),
               "--any-memory", "--out", scratch.path() / "run"});
}

}  // namespace

Played play(const std::string& yaml, const std::filesystem::path& trace, unsigned threads, bool measures_waits) {
  Played played;
  if (!case_state().program.empty()) {
    play_through_program(yaml, !trace.empty(), threads);
    return played;
  }
  const Stopwatch loading;
  const Scenario scenario = load(yaml);
  PreparedRun run(scenario);
  played.loading_seconds = loading.seconds();

  RunOptions options;
  options.threads = threads;
  ResultDetail detail;
  if (!measures_waits) decline_waits(detail);

  const Stopwatch loop;
  std::optional<Output> file;
  std::optional<TraceWriter> writer;
  if (!trace.empty()) {
    file.emplace(trace);
    writer.emplace(*file, R"({"scenario":"benchmark"})", scenario.roster);
    options.observers.push_back(&*writer);
    options.aside = usable_cores() > threads;  // as `conclave run` does
  }
  const Report report = perform_run(run, {.options = std::move(options), .detail = std::move(detail)});
  if (file) file->close();
  played.loop_seconds = loop.seconds();
  played.result = report.result;
  case_state().events = events_in(report.result.metrics.value());
  for (const CheckResult& check : report.verdicts.checks)
    if (!check.passes()) throw std::runtime_error(check.name() + ": " + describe(check).detail);
  return played;
}

}  // namespace conclave::bench
