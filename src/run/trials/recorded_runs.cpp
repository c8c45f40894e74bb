#include "run/trials/recorded_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <stdexcept>

#include "core/text/json.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "process/jobs.hpp"
#include "run/judge/judged_run.hpp"
#include "run/judge/streamed_run.hpp"
#include "run/results/files/stored_scenario.hpp"
#include "run/results/usage/resource_names.hpp"
#include "run/trials/given_scenario.hpp"
#include "run/waits/slowest_paths.hpp"
#include "run/waits/wait_demand.hpp"
#include "scenario/files/input_files.hpp"
#include "trace/format/trace_writer.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Returns an empty object if the folder is not that of a run.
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
Scenario for_report(Loaded loaded) {
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  loaded.scenario->results.lists = ListLength::extended;
  return std::move(*loaded.scenario);
}

/// Returns the fingerprint. Throws std::runtime_error.
std::string record_events(const Scenario& scenario, const fs::path& folder, CauseTester* causes,
                          const TraceSubstitute::Make& substitute) {
  try {
    Run run(scenario);
    const auto events = substitute ? substitute(trace_header(scenario, run.plan()), scenario.roster) : nullptr;
    RunOptions options;
    if (events) options.observers.push_back(events.get());
    const Recording recording{.folder = folder,
                              .trace = events ? Recording::Trace::none : Recording::Trace::compressed,
                              .work_table = true,
                              .causes = causes};

    std::ifstream outcome;
    const Report report = record_streamed_run(scenario, run, recording, std::move(options), outcome);
    if (events) events->write(folder);
    return report.result.fingerprint.text();
  } catch (const PlatformError& error) {
    throw std::runtime_error(fmt::format("{}: error: platform: {}", scenario.file.string(), error.what()));
  }
}

void record_source(const RunSource& source, const fs::path& folder, const std::optional<CauseBudget>& causes,
                   const TraceSubstitute::Make& substitute) {
  const Scenario scenario = for_report(load_scenario(source.path, source.overrides));
  std::optional<CauseTester> tester;
  if (causes) tester.emplace(scenario, *causes);
  record_events(scenario, folder, tester ? &*tester : nullptr, substitute);
}

enum class RepeatedWith : std::uint8_t { copies, originals };

Loaded load_stored(const fs::path& original, RepeatedWith inputs) {
  const fs::path file = original / "scenario.yaml";
  std::string text = *read_input(file, InputKind::yaml).text;
  if (inputs == RepeatedWith::originals) text = with_original_inputs(text, input_copies_in(stored_verdict(original)));
  return load_scenario_text(text, file, {});
}

/// Whether the repetition may execute code. Throws UnrepeatableRun if it needs to, and may not.
bool pass_code_gate(const RunSource& source, RepeatedWith inputs, Duration time_limit) {
  const CodeAdmission code =
      admit_code(source.path, source.code, time_limit, [&] { return load_stored(source.path, inputs); });
  if (code.refusal.empty()) return code.admitted;
  throw UnrepeatableRun(fmt::format("the run of {} is not repeated: {}", source.path.string(), code.refusal));
}

/// Gives the folder of a repetition the verdict of the original, which has the tested causes. The measurements for the
/// page stay, because a large or an older run lacks them.
void adopt_verdict(const fs::path& original, const fs::path& folder) {
  const auto read = [](const fs::path& file) {
    std::ifstream stream(file);
    return parse_json<nlohmann::ordered_json>(stream);
  };
  nlohmann::ordered_json verdict = read(original / kVerdictFile);
  const nlohmann::ordered_json repeated = read(folder / kVerdictFile);

  for (const char* key : {kBusiestResources, kSlowestPaths})
    if (repeated.contains(key)) verdict[key] = repeated.at(key);

  const std::string waits(kWaitsKey);
  const nlohmann::ordered_json timings = repeated.value("work_timing", nlohmann::ordered_json::object());
  for (const auto& [kind, timing] : timings.items())
    if (timing.contains(waits) && verdict.contains("work_timing") && verdict["work_timing"].contains(kind))
      verdict["work_timing"][kind][waits] = timing.at(waits);
  write_file(folder / kVerdictFile, json_line(verdict));
}

/// Throws std::runtime_error.
void repeat_run(const fs::path& original, const fs::path& folder, RepeatedWith inputs, bool with_code,
                const TraceSubstitute::Make& substitute) {
  const nlohmann::json stored = stored_verdict(original);
  if (stored.value("verdict", "") == "interrupted")
    throw std::runtime_error("it was interrupted\n      = run its scenario again with `--trace`");

  const auto load = [&] { return load_stored(original, inputs); };
  Scenario scenario = for_report(with_code ? load() : load_without_code(load));
  if (has_external_programs(scenario))
    throw std::runtime_error("it has external programs\n      = run its scenario again with `--trace`");

  scenario.name = fs::path(stored.value("scenario", scenario.name)).stem().string();
  const std::string fingerprint = record_events(scenario, folder, nullptr, substitute),
                    expected = stored.at("fingerprint");
  if (fingerprint != expected)
    throw std::runtime_error(
        fmt::format("the repetition has the fingerprint {}, and the run had {}\n"
                    "      = its scenario.yaml, a file that this names, or the version of Conclave ({} then) has "
                    "changed; run its scenario again with `--trace`",
                    fingerprint, expected, stored.value("version", "unknown")));

  adopt_verdict(original, folder);
}

/// Python code can read files that a run does not see, as a compiled library does. The copies then lack them.
bool repeats_with_originals(const RunSource& source, const fs::path& folder, const JobOptions& options,
                            const TraceSubstitute::Make& substitute) {
  if (input_copies_in(stored_verdict(source.path)).empty()) return false;
  const bool with_code = pass_code_gate(source, RepeatedWith::originals, options.time_limit);
  const auto job = [&](std::size_t) {
    repeat_run(source.path, folder, RepeatedWith::originals, with_code, substitute);
    return std::string();
  };
  bool repeated = false;
  run_jobs(1, options, job, [&](JobResult&& run) { repeated = !run.timed_out && run.crash.empty(); });
  return repeated;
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
                                    const std::optional<CauseBudget>& causes, const TraceSubstitute::Make& substitute) {
  std::vector<fs::path> folders;
  std::vector<std::size_t> to_run;
  std::vector<bool> with_code;
  for (const RunSource& source : sources) {
    if (!source.is_folder()) require_scenario(source.path);
    if (source.always_repeated && source.is_folder() && !is_run_folder(source.path))
      throw UserError(fmt::format("{} is not the folder of a run: it has no {}", source.path.string(), kVerdictFile));
    const bool repeated = source.is_folder() && (source.always_repeated || lacks_trace(source.path));
    if (repeated && !source.always_repeated)
      fmt::print(stderr, "conclave: {} has no trace, so its run is repeated\n", source.path.string());
    with_code.push_back(repeated && pass_code_gate(source, RepeatedWith::copies, time_limit));
    const bool runs = repeated || !source.is_folder();
    if (runs) to_run.push_back(folders.size());
    folders.push_back(runs ? scratch / fmt::format("{}", folders.size()) : source.path);
  }

  const auto job = [&](std::size_t number) {
    const RunSource& source = sources[to_run[number]];
    const fs::path& folder = folders[to_run[number]];
    if (source.is_folder()) {
      repeat_run(source.path, folder, RepeatedWith::copies, with_code[to_run[number]], substitute);
    } else {
      record_source(source, folder, causes, substitute);
    }
    return std::string();
  };

  const bool tests_causes = causes && !std::ranges::all_of(sources, &RunSource::is_folder);
  const JobOptions options{static_cast<unsigned>(sources.size()),
                           time_limit + (tests_causes ? causes->time : Duration()), OnInterrupt::ignore};
  std::vector<JobResult> failed;
  run_jobs(to_run.size(), options, job, [&](JobResult&& run) {
    if (run.timed_out || !run.crash.empty()) failed.push_back(std::move(run));
  });

  for (const JobResult& run : failed) {
    const RunSource& source = sources[to_run[run.tag]];
    const auto problem = [&](std::string_view what) {
      return run.timed_out
                 ? fmt::format("the run of {} takes longer than {}", source.path.string(), rounded(time_limit))
                 : fmt::format("the run of {} {}: {}", source.path.string(), what, run.crash);
    };
    if (!source.is_folder()) throw UserError(problem("failed"));
    if (run.timed_out || !repeats_with_originals(source, folders[to_run[run.tag]], options, substitute))
      throw UnrepeatableRun(problem("cannot be repeated"));
  }
  return folders;
}

}  // namespace conclave
