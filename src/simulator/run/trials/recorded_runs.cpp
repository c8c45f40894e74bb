#include "simulator/run/trials/recorded_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <stdexcept>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "simulator/process/guard/confinement.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/reexec.hpp"
#include "simulator/run/judge/judged_run.hpp"
#include "simulator/run/results/files/concealed_inputs.hpp"
#include "simulator/run/results/files/outage_agents.hpp"
#include "simulator/run/results/files/stored_scenario.hpp"
#include "simulator/run/results/usage/resource_names.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/run/waits/slowest_paths.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/scenario/python/python_confinement.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Returns an empty object if the folder is not that of a run.
nlohmann::json stored_verdict(const fs::path& folder) {
  if (!is_run_folder(folder)) return nlohmann::json::object();
  std::ifstream stream(folder / kVerdictFile);
  return parse_json<nlohmann::json>(stream);
}

/// Throws std::runtime_error with what `conclave run` would say. Reports plot the lists, so these are long.
Scenario for_report(Loaded loaded) {
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  loaded.scenario->results.lists = ListLength::extended;
  return std::move(*loaded.scenario);
}

/// recorded_runs() numbers the folders of its sources. Requires that there are two.
fs::path folder_of_other_source(const fs::path& folder) {
  return folder.parent_path() / (folder.filename() == "0" ? "1" : "0");
}

/// A report takes the periods of such a fault from the messages that it has affected, so it needs all of them.
bool has_selective_fault(const Scenario& scenario) {
  const Value* faults = scenario.resolved.find("faults");
  return faults && std::ranges::any_of(faults->items, [](const Value& fault) { return fault.find("when") != nullptr; });
}

/// Returns the fingerprint. Throws std::runtime_error.
std::string record_events(const Scenario& scenario, const fs::path& folder, CauseTester* causes,
                          const TraceSubstitute::Make& substitute, AfterDivergence gives_up) {
  try {
    PreparedRun run(scenario);
    const auto events =
        substitute ? substitute(with_outage_agents(trace_header(scenario, run.plan()), run), scenario.roster) : nullptr;
    RunOptions options;
    if (events) {
      options.observers.push_back(events.get());
      options.path_readers.push_back(events.get());
      options.vote_sampler = events.get();
      options.vote_share = has_selective_fault(scenario) ? 1 : events->vote_share();
    }
    const fs::path other = gives_up == AfterDivergence::nothing ? fs::path() : folder_of_other_source(folder);
    const Recording recording{.folder = folder,
                              .trace = events ? Recording::Trace::none : Recording::Trace::compressed,
                              .work_table = true,
                              .causes = causes,
                              .streams = true,
                              .compared_with = other,
                              .ends_at_divergence = gives_up == AfterDivergence::run};

    const Report report = perform_run(run, {.options = std::move(options), .recording = recording});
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
  record_events(scenario, folder, tester ? &*tester : nullptr, substitute, source.gives_up);
}

/// Throws std::runtime_error.
void record_in_new_process(const fs::path& folder) {
  const std::string problem = reexecute(folder.native(), {}).value_or("it was interrupted");
  if (!problem.empty()) throw std::runtime_error(problem);
}

enum class RepeatedWith : std::uint8_t { copies, originals };

bool lacks_data(const std::vector<InputCopy>& copies) {
  return !std::ranges::all_of(copies, &InputCopy::is_copied);
}

/// `folder` has the scenario and the copies. A scenario whose data was not copied names the originals of its code.
Loaded load_stored(const fs::path& folder, const std::vector<InputCopy>& copies, RepeatedWith inputs) {
  const fs::path file = folder / "scenario.yaml";
  std::string text = *read_input(file, InputKind::yaml).text;
  if (inputs == RepeatedWith::originals) {
    text = with_original_inputs(text, copies);
  } else if (lacks_data(copies)) {
    text = with_copied_inputs(text, copies);
  }
  return load_scenario_text(text, file, {});
}

CodeAdmission pass_code_gate(const RunSource& source, RepeatedWith inputs, Duration time_limit) {
  const auto load = [&] {
    return load_stored(source.path, with_revealed_paths(input_copies_in(stored_verdict(source.path))), inputs);
  };
  return admit_code(source.path, source.code, time_limit, load);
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

std::string obstacle_of_other_fingerprint(const nlohmann::json& stored, const nlohmann::json& repeated) {
  const nlohmann::json known = stored.value("advisories", nlohmann::json::array());
  for (const nlohmann::json& advisory : repeated.at("advisories"))
    if (advisory.at("kind") == "refused_operation" && std::find(known.begin(), known.end(), advisory) == known.end())
      return fmt::format("viewing it must not change real files\n      = {}; a new run can do this",
                         advisory.value("text", ""));

  if (stored.value("version", "") != CONCLAVE_VERSION) return "this version runs it differently";
  return fmt::format(
      "it now runs differently: the repetition has the fingerprint {}, and the run had {}\n"
      "      = its scenario.yaml, a file that this names, or the program has changed",
      repeated.value("fingerprint", ""), stored.value("fingerprint", ""));
}

/// See repeat_run(). `load` loads the scenario of `original`.
std::string repeat_loaded(const fs::path& original, const fs::path& folder, const std::function<Loaded()>& load,
                          bool with_code, const TraceSubstitute::Make& substitute) {
  const nlohmann::json stored = stored_verdict(original);
  if (stored.value("verdict", "") == "interrupted") return "its run was interrupted";

  python_confinement = folder.string() + "-temporary";
  fs::create_directory(python_confinement);
  if (with_code) {
    ::setenv("TMPDIR", python_confinement.c_str(), 1);
    confine_process(folder.parent_path());
  }

  Loaded loaded = with_code ? load() : load_without_code(load);
  if (!loaded.scenario) return std::string(kUnloadableScenario) + loaded.errors;
  Scenario scenario = for_report(std::move(loaded));
  if (has_external_programs(scenario)) return "it has external programs, which are not started to view a folder";

  scenario.name = fs::path(stored.value("scenario", scenario.name)).stem().string();
  const std::string fingerprint = record_events(scenario, folder, nullptr, substitute, AfterDivergence::nothing);
  if (fingerprint != stored.value("fingerprint", ""))
    return obstacle_of_other_fingerprint(stored, stored_verdict(folder));

  adopt_verdict(original, folder);
  return {};
}

/// Returns the obstacle for an UnrepeatableRun, or an empty text if `folder` now stands for the original. Call it in a
/// child process. Throws std::runtime_error.
std::string repeat_run(const fs::path& original, const fs::path& folder, RepeatedWith inputs, bool with_code,
                       const TraceSubstitute::Make& substitute) {
  const std::vector<InputCopy> copies = with_revealed_paths(input_copies_in(stored_verdict(original)));
  fs::path with_inputs = original;
  std::vector<std::string> lacking;
  if (with_code && inputs == RepeatedWith::copies && lacks_data(copies)) {
    with_inputs = folder.string() + "-inputs";
    lacking = gather_inputs(original, copies, with_inputs);
  }

  // The run need not have read all its data, so it is tried without what is lacking.
  const auto load = [&] { return load_stored(with_inputs, copies, inputs); };
  std::string obstacle = repeat_loaded(original, folder, load, with_code, substitute);
  if (obstacle.empty() || lacking.empty()) return obstacle;
  return fmt::format(
      "it has no copy of data that has changed or is missing: {}\n"
      "      = a run with `--copy-data` keeps such files",
      first_file_names(lacking));
}

/// Takes the result of a job that has called repeat_run().
std::string obstacle_of_job(const JobResult& job, Duration time_limit) {
  if (job.timed_out) return fmt::format("its repetition takes longer than {}", rounded(time_limit));
  return job.crash.empty() ? job.output : "its repetition failed: " + job.crash;
}

/// Python code can read files that a run does not see, as a compiled library does. The copies then lack them. Returns
/// the obstacle that remains.
std::string retry_with_originals(const RunSource& source, const fs::path& folder, const std::string& obstacle,
                                 const JobOptions& options, const TraceSubstitute::Make& substitute) {
  if (input_copies_in(stored_verdict(source.path)).empty()) return obstacle;
  const CodeAdmission code = pass_code_gate(source, RepeatedWith::originals, options.time_limit);
  if (!code.refusal.empty()) return code.refusal;

  const auto job = [&] { return repeat_run(source.path, folder, RepeatedWith::originals, code.admitted, substitute); };
  const std::optional<JobResult> result = run_job(job, options);
  throw_if_interrupted();
  return result && obstacle_of_job(*result, options.time_limit).empty() ? "" : obstacle;
}

/// Whether the source is a folder whose run must be repeated. Prints the notice. Throws UserError.
bool needs_repetition(const RunSource& source) {
  if (!source.is_folder()) return false;
  if (source.always_repeated && !is_run_folder(source.path))
    throw UserError(fmt::format("{} is not the folder of a run: it has no {}", source.path.string(), kVerdictFile));
  if (source.always_repeated) return true;

  if (!is_run_folder(source.path) || has_trace_file(source.path)) return false;
  fmt::print(stderr, "conclave: {} has no trace, so its run is repeated\n", source.path.string());
  return true;
}

RecordedRun left_as_stored(const RunSource& source, const std::string& obstacle) {
  return {source.path, UnrepeatableRun(source.path, obstacle)};
}

/// Takes the result of a job that has called record_source(). Throws UserError.
void require_success(const RunSource& source, const JobResult& job, Duration time_limit) {
  if (job.timed_out)
    throw UserError(fmt::format("the run of {} takes longer than {}", source.path.string(), rounded(time_limit)));
  if (!job.crash.empty()) throw UserError(fmt::format("the run of {} failed: {}", source.path.string(), job.crash));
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

std::vector<RecordedRun> recorded_runs(const std::vector<RunSource>& sources, const fs::path& scratch,
                                       Duration time_limit, const std::optional<CauseBudget>& causes,
                                       const TraceSubstitute::Make& substitute) {
  std::vector<RecordedRun> runs;
  std::vector<std::size_t> to_run;
  std::vector<bool> with_code;
  for (const RunSource& source : sources) {
    if (!source.is_folder()) require_scenario(source.path);
    const bool repeated = needs_repetition(source);
    const CodeAdmission code = repeated ? pass_code_gate(source, RepeatedWith::copies, time_limit) : CodeAdmission();
    with_code.push_back(code.admitted);

    if (!code.refusal.empty()) {
      runs.push_back(left_as_stored(source, code.refusal));
    } else if (repeated || !source.is_folder()) {
      to_run.push_back(runs.size());
      runs.push_back({scratch / fmt::format("{}", runs.size())});
    } else {
      runs.push_back({source.path});
    }
  }

  const auto job = [&](std::size_t number) {
    const RunSource& source = sources[to_run[number]];
    const fs::path& folder = runs[to_run[number]].folder;
    ::setenv("TMPDIR", scratch.c_str(), 1);  // an interrupt kills the job, which then cannot remove its own files
    if (source.is_folder())
      return repeat_run(source.path, folder, RepeatedWith::copies, with_code[to_run[number]], substitute);
    if (source.in_new_process) {
      record_in_new_process(folder);
    } else {
      record_source(source, folder, causes, substitute);
    }
    return std::string();
  };

  const bool tests_causes = causes && !std::ranges::all_of(sources, &RunSource::is_folder);
  const JobOptions options{static_cast<unsigned>(sources.size()),
                           time_limit + (tests_causes ? causes->time : Duration())};
  std::vector<JobResult> results(to_run.size());
  run_jobs(to_run.size(), options, job, [&](JobResult&& result) {
    const std::size_t number = result.tag;
    results[number] = std::move(result);
  });
  throw_if_interrupted();

  for (const JobResult& result : results) {
    const RunSource& source = sources[to_run[result.tag]];
    if (!source.is_folder()) {
      require_success(source, result, time_limit);
      continue;
    }

    RecordedRun& run = runs[to_run[result.tag]];
    std::string obstacle = obstacle_of_job(result, time_limit);
    if (!obstacle.empty() && !result.timed_out)
      obstacle = retry_with_originals(source, run.folder, obstacle, options, substitute);
    if (!obstacle.empty()) run = left_as_stored(source, obstacle);
  }
  return runs;
}

bool record_requested_source(const RunSource& source) {
  const std::optional<Reexecution> process = Reexecution::take();
  if (!process) return false;

  std::string problem;
  try {
    record_source(source, process->request, std::nullopt, nullptr);
  } catch (const std::exception& error) {
    problem = error.what();
  }
  process->reply(problem);
  return true;
}

void require_events(const std::vector<RecordedRun>& runs) {
  std::vector<std::string> messages;
  for (const RecordedRun& run : runs)
    if (run.unrepeatable) messages.push_back(run.unrepeatable->message());
  if (!messages.empty()) throw UserError(join_text(messages, "\n"));
}

}  // namespace conclave
