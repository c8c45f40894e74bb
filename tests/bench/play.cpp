#include "bench/play.hpp"

#include <optional>
#include <stdexcept>

#include "engine/cores.hpp"
#include "run/judged_run.hpp"
#include "scenario/load.hpp"
#include "trace/trace_writer.hpp"

namespace conclave::bench {

namespace {

Scenario load(const std::string& yaml) {
  const std::string file = std::string(CONCLAVE_SOURCE_DIR) + "/tests/bench/bench.yaml";
  Loaded loaded = load_scenario_text("title: benchmark\nseed: 1\nstop_at: 1h\n" + yaml, file);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  return std::move(*loaded.scenario);
}

}  // namespace

Played play(const std::string& yaml, const std::filesystem::path& trace, unsigned threads) {
  Played played;
  const Stopwatch loading;
  const Scenario scenario = load(yaml);
  Run run(scenario);
  played.loading_seconds = loading.seconds();

  RunOptions options;
  options.threads = threads;
  const Stopwatch loop;
  std::optional<Output> file;
  std::optional<TraceWriter> writer;
  if (!trace.empty()) {
    file.emplace(trace);
    writer.emplace(*file, R"({"scenario":"benchmark"})", scenario.roster);
    options.observers.push_back(&*writer);
    options.aside = usable_cores() > threads;  // as `conclave run` does
  }
  const Report report = judge_run(scenario, run, std::move(options));
  if (file) file->close();
  played.loop_seconds = loop.seconds();
  played.result = report.result;
  for (const CheckResult& check : report.checks)
    if (!check.verdict.holds) throw std::runtime_error(check.name + ": " + check.verdict.detail);
  return played;
}

}  // namespace conclave::bench
