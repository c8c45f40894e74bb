#include "run/recorded_runs.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <fstream>
#include <stdexcept>

#include "core/json.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "process/jobs.hpp"
#include "run/given_scenario.hpp"
#include "run/judged_run.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// An empty object if the folder is not that of a run.
nlohmann::json stored_verdict(const fs::path& folder) {
  if (!is_run_folder(folder)) return nlohmann::json::object();
  std::ifstream stream(folder / kVerdictFile);
  return parse_json<nlohmann::json>(stream);
}

bool lacks_trace(const fs::path& folder) {
  std::error_code ignored;
  return is_run_folder(folder) && !fs::exists(folder / kTraceFile, ignored) &&
         !fs::exists(folder / kCompressedTraceFile, ignored);
}

/// Throws std::runtime_error with what `conclave run` would say. Reports plot the lists, so these are long.
Scenario load_for_report(const fs::path& file, const Overrides& overrides) {
  Loaded loaded = load_scenario(file, overrides);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  loaded.scenario->results.lists = ListLength::extended;
  return std::move(*loaded.scenario);
}

void record_source(const RunSource& source, const fs::path& folder, const std::optional<CauseBudget>& causes) {
  const Scenario scenario = load_for_report(source.path, source.overrides);
  Recording recording{folder, Recording::Trace::compressed};
  std::optional<CauseTester> tester;
  if (causes) {
    tester.emplace(scenario, *causes);
    recording.causes = &*tester;
  }
  run_scenario(scenario, recording);
}

/// The new folder gets the verdict of the original, which has the tested causes. Throws std::runtime_error.
void repeat_run(const fs::path& original, const fs::path& folder) {
  const nlohmann::json stored = stored_verdict(original);
  if (stored.value("verdict", "") == "interrupted")
    throw std::runtime_error("it was interrupted\n      = run its scenario again with `--trace`");
  Scenario scenario = load_for_report(original / "scenario.yaml", {});
  if (has_external_programs(scenario))
    throw std::runtime_error("it has external programs\n      = run its scenario again with `--trace`");
  scenario.name = fs::path(stored.value("scenario", scenario.name)).stem().string();
  const auto repeated = run_scenario(scenario, {folder, Recording::Trace::compressed});
  const std::string fingerprint = repeated.at("fingerprint"), expected = stored.at("fingerprint");
  if (fingerprint != expected)
    throw std::runtime_error(
        fmt::format("the repetition has the fingerprint {}, and the run had {}\n"
                    "      = its scenario.yaml, a file that this names, or the version of Conclave ({} then) has "
                    "changed; run its scenario again with `--trace`",
                    fingerprint, expected, stored.value("version", "unknown")));
  fs::copy_file(original / kVerdictFile, folder / kVerdictFile, fs::copy_options::overwrite_existing);
}

}  // namespace

bool RunSource::is_folder() const {
  std::error_code ignored;
  return fs::is_directory(path, ignored);
}

bool has_omitted_trace(const fs::path& folder) {
  const nlohmann::json verdict = stored_verdict(folder);
  return verdict.contains("trace_omitted") && verdict.value("verdict", nlohmann::json()) != "interrupted";
}

std::vector<fs::path> recorded_runs(const std::vector<RunSource>& sources, const fs::path& scratch, Duration time_limit,
                                    const std::optional<CauseBudget>& causes) {
  std::vector<fs::path> folders;
  std::vector<std::size_t> to_run;
  for (const RunSource& source : sources) {
    if (!source.is_folder()) require_scenario(source.path);
    const bool repeated = source.is_folder() && lacks_trace(source.path);
    if (repeated) fmt::print(stderr, "conclave: {} has no trace, so its run is repeated\n", source.path.string());
    const bool runs = repeated || !source.is_folder();
    if (runs) to_run.push_back(folders.size());
    folders.push_back(runs ? scratch / fmt::format("{}", folders.size()) : source.path);
  }
  const auto job = [&](std::size_t number) {
    const RunSource& source = sources[to_run[number]];
    const fs::path& folder = folders[to_run[number]];
    source.is_folder() ? repeat_run(source.path, folder) : record_source(source, folder, causes);
    return std::string();
  };
  const JobOptions options{static_cast<unsigned>(sources.size()), time_limit + (causes ? causes->time : Duration()),
                           OnInterrupt::ignore};
  run_jobs(to_run.size(), options, job, [&](JobResult&& run) {
    const RunSource& source = sources[to_run[run.tag]];
    const std::string file = source.path.string();
    if (run.timed_out) throw UserError(fmt::format("the run of {} takes longer than {}", file, rounded(time_limit)));
    if (run.crash.empty()) return;
    throw UserError(
        fmt::format("the run of {} {}: {}", file, source.is_folder() ? "cannot be repeated" : "failed", run.crash));
  });
  return folders;
}

}  // namespace conclave
