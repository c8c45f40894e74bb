// conclave run FILE: one scenario, from file to verdict.

#include "simulator/engine/run.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <fstream>
#include <limits>
#include <optional>

#include "core/estimate.hpp"
#include "core/estimates/protocol_growth.hpp"
#include "core/hash.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "simulator/engine/system/cores.hpp"
#include "simulator/process/interrupt_timer.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/advice/cost_notes.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/judge/judged_run.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/run/trials/determinism_check.hpp"
#include "simulator/run/trials/flow_estimate.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/run/trials/memory_estimate.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/cli/allocator.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run/failure_preview.hpp"
#include "tools/cli/run/node_logs.hpp"
#include "tools/cli/run/run_progress.hpp"
#include "tools/cli/run/run_seeds.hpp"
#include "tools/cli/run/run_summary.hpp"
#include "tools/cli/run_sources.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

/// Of one command: all their results are held in memory.
constexpr std::uint64_t kSeedsMax = 100'000;

struct RunCommand {
  std::string file;
  std::optional<std::uint64_t> seed;
  std::string out;
  std::vector<std::string> set;
  bool json = false;
  bool verbose = false;
  bool quiet = false;
  bool with_trace = false;
  bool no_trace = false;
  bool tables = false;
  bool waits = false;
  bool no_waits = false;
  bool compress = false;
  bool copy_data = false;
  bool swarm = false;
  bool any_memory = false;
  bool twice = false;
  bool strict = false;
  unsigned threads = 1;
  std::uint64_t seeds = 1;
  unsigned jobs = 1;
  Duration time_limit = kNoTimeLimit;
  CauseRunsOption cause_runs;
};

/// A run of external programs is not repeated for a report, so its trace is never too large.
Recording::Trace trace_by_default(const Scenario& scenario) {
  const TraceKept kept = scenario.results.trace;
  if (kept == TraceKept::never) return Recording::Trace::none;
  const bool limited = kept == TraceKept::small && !has_external_programs(scenario);
  return limited ? Recording::Trace::small : Recording::Trace::plain;
}

Recording::Trace trace_of(const RunCommand& command, const Scenario& scenario) {
  if (command.no_trace) return Recording::Trace::none;
  if (command.compress) return Recording::Trace::compressed;
  if (command.with_trace) return Recording::Trace::plain;
  return trace_by_default(scenario);
}

/// This note depends on the command's flags, so it is no part of the run folder.
void add_cost_note(const RunCommand& command, Report& report) {
  if (command.json) return;
  if (std::optional<Advisory> note = trace_size_note(report)) report.amendments.notes.push_back(std::move(*note));
}

constexpr const char* kUnmetExpectation = "unmet_expectation";
constexpr const char* kStrictSetting = "strict=true";

/// True for the scenario in the folder of a run that a flag had changed. It has the changes, but the original `expect`.
bool repeats_changed_run(const std::filesystem::path& file) {
  const std::filesystem::path verdict = file.parent_path() / kVerdictFile;
  if (file.filename() != "scenario.yaml" || !std::filesystem::is_regular_file(verdict)) return false;

  const nlohmann::ordered_json stored = read_result_file(verdict);
  const auto is_unmet = [](const nlohmann::ordered_json& each) { return each.value("kind", "") == kUnmetExpectation; };
  return std::ranges::any_of(stored.value("advisories", nlohmann::ordered_json::array()), is_unmet);
}

/// False if a flag has changed the scenario, or the seed of a single run, so that `expect` may assume another run.
bool is_stated_run(const RunCommand& command, const GivenScenario& given, const Scenario& scenario) {
  if (command.swarm || !command.set.empty()) return false;
  if (command.seeds > 1) return true;

  const Value* expect = scenario.resolved.find("expect");
  if (expect && expect->find("values") && repeats_changed_run(command.file)) return false;
  if (!command.seed) return true;

  const Value document = given.parsed().stated({});
  return *command.seed == option_in<std::uint64_t>(&document, "seed").value_or(ScenarioSection().seed);
}

RequiredExpectations required_expectations(const RunCommand& command, const GivenScenario& given,
                                           const Scenario& scenario) {
  if (std::ranges::count(command.set, kStrictSetting) > 0) return RequiredExpectations::all;
  if (!is_stated_run(command, given, scenario)) return RequiredExpectations::none;
  return scenario.strict ? RequiredExpectations::all : RequiredExpectations::values;
}

/// Judges the scenario's `expect`. A missed statement fails the run if it is required. Otherwise a value gets a note.
void apply_expectations(std::ifstream& outcome, RequiredExpectations required, Report& report) {
  nlohmann::json results;
  if (!report.expect.values.empty() && !report.result.end.interrupted) {
    results = report_value(report);
    results["outcome"] = parse_json<nlohmann::json>(outcome);
    outcome.clear();
    outcome.seekg(0);
  }
  report.expectations = judge_expectations(report, results);

  const std::string missed = missed_text(report.expectations, required);
  if (report.passed() && !missed.empty()) {
    report.verdicts.checks.push_back(
        {std::string(kExpectCheck), {.holds = false, .detail = missed, .judged = report.expectations.size()}});
    return;
  }

  for (const ExpectationResult& each : report.expectations)
    if (!each.met() && each.name.starts_with(kValueExpectation))
      report.amendments.notes.push_back({kUnmetExpectation,
                                         each.detail() + "; `conclave test` fails on this",
                                         {{"path", each.name.substr(kValueExpectation.size())}}});
}

std::string repeat_command(const RunCommand& command, const Scenario& scenario) {
  std::string text =
      fmt::format("{} run {} --seed {}", program_name(), shell_word(typed_name(command.file)), scenario.seed);
  if (command.swarm) text += " --swarm";
  for (const std::string& change : command.set) text += " --set " + shell_word(change);
  return text;
}

/// Runs of one name and seed that differ by `--set` or by their scenario file have folders of their own. A scenario on
/// the standard input is known only by its text.
Recording recording_of(const RunCommand& command, const GivenScenario& given, const Scenario& scenario) {
  Recording recording{.folder = command.out, .trace = trace_of(command, scenario), .copies_data = command.copy_data};
  if (!command.out.empty()) return recording;

  std::string name = fmt::format("{}-{}", scenario.name, scenario.seed);
  if (!command.set.empty()) name += "-" + hash128(join_text(command.set, "\n")).text().substr(0, 8);
  recording.origin = command.file == "-" ? given.input() : origin_of(command.file);
  recording.folder = default_run_folder(std::filesystem::path("results") / name, recording.origin);
  return recording;
}

/// A full disk behind the standard output is an error like any other.
void print_or_throw(const std::string& text) {
  const bool written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  if (!written || std::fflush(stdout) != 0) throw OutputError("standard output", "cannot write the results", errno);
}

/// Prints what the user should know before a long run begins.
void announce_growth(const RunCommand& command, const PreparedRun& run) {
  for (const Advisory& note : run.advisories().notes)
    if (note.kind == kProtocolGrowth) fmt::print(stderr, "{}: note: {}\n", command.file, note.text);
}

/// The request has a recording, but no options yet.
RunRequest request_of(const RunCommand& command, const Recording& recording) {
  RunRequest request{.recording = recording};
  if (command.tables) request.keep_tables();
  if (command.waits) ask_for_waits(request.detail);
  if (command.no_waits) decline_waits(request.detail);
  return request;
}

/// Also warns if `--threads` has no effect.
RunOptions run_options_of(const RunCommand& command, const RunPlan& plan, const Recording& recording) {
  if (command.threads > 1 && plan.executor == "exact")
    fmt::print(stderr, "conclave: warning: --threads has no effect, because the exact executor runs ({})\n",
               plan.executor_reason);

  RunOptions options{.threads = command.threads};
  options.aside = recording.trace != Recording::Trace::none && usable_cores() > command.threads;
  return options;
}

/// The parts of a run that are still needed after it has been recorded.
struct RecordedRunParts {
  CauseTester& causes;
  NodeLogs& logs;
  RequiredExpectations required;
  std::optional<std::string> second{};  ///< With `--twice`, this is the fingerprint of the other run.
  std::ifstream outcome{};
};

/// Runs and records the scenario. Meanwhile it shows the progress, and then a failure whose causes are being tested.
Report record_with_progress(const RunCommand& command, const Scenario& scenario, PreparedRun& run,
                            RunRequest request, RecordedRunParts& parts) {
  Recording& recording = *request.recording;
  request.options = run_options_of(command, run.plan(), recording);
  RunProgressLine progress(scenario, run, request.options);
  if (!parts.logs.empty()) request.options.observers.push_back(&parts.logs);

  FailurePreview preview;
  recording.streams = true;
  recording.outcome = &parts.outcome;
  recording.causes = &parts.causes;
  recording.amend = [&](Report& report) {
    if (parts.second) check_determinism(report, *parts.second, &parts.outcome);
    apply_expectations(parts.outcome, parts.required, report);
    progress.finish(report.result.end.at);
    if (parts.causes.will_repeat(report, run)) preview.show(report);
  };

  Report report = perform_run(run, std::move(request));
  preview.clear();
  parts.logs.publish(report.provenance.folder);
  return report;
}

void print_report(const RunCommand& command, const Report& report, const PreparedRun& run, std::istream& outcome) {
  if (!command.json) {
    const bool colour = colour_allowed(stdout);
    print_or_throw(command.quiet ? quiet_report_text(report, run.placement(), colour)
                                 : report_text(report, run.placement(), colour, command.verbose));
    return;
  }

  for (const Advisory& warning : report.result.advisories.warnings)
    fmt::print(stderr, "{}: warning: {}\n", command.file, warning.text);
  Output out = Output::to_standard_output();
  print_streamed_report(report, outcome, out);
  out.close();
}

/// Runs a valid scenario on a valid platform. Throws PlatformError and OutputError.
int run_and_print(const RunCommand& command, const GivenScenario& given, const Scenario& scenario,
                  const Recording& recording, NodeLogs& logs) {
  CauseTester causes(scenario, command.cause_runs.budget(CauseBudget()));
  auto wall_start = std::chrono::steady_clock::now();
  PreparedRun run(scenario);
  announce_growth(command, run);

  RecordedRunParts parts{causes, logs, required_expectations(command, given, scenario)};
  if (command.twice) {
    parts.second = second_fingerprint(scenario.seed, given.input());
    if (!parts.second) return kExitInterrupted;
    wall_start = std::chrono::steady_clock::now();
  }

  Report report = record_with_progress(command, scenario, run, request_of(command, recording), parts);
  const std::chrono::duration<double> wall_time = std::chrono::steady_clock::now() - wall_start;
  report.provenance.wall_time_s = wall_time.count() - causes.wall_time_s();
  report.provenance.command = repeat_command(command, scenario);
  add_cost_note(command, report);

  print_report(command, report, run, parts.outcome);
  if (report.result.end.interrupted) return kExitInterrupted;
  if (parts.second) print_determinism(report, command.json);
  is_about_to_exit = true;
  return report.passed() ? kExitOk : kExitCheckFailed;
}

/// False after saying that the machine's memory will not do.
bool fits_memory(const RunCommand& command, const Scenario& scenario) {
  const std::uint64_t connections = least_connection_bytes(scenario);
  const std::uint64_t needed = least_voting_bytes(scenario.roster) + connections;
  if (command.any_memory || needed == 0) return true;
  const std::uint64_t free = free_memory();
  if (needed <= free) return true;
  fmt::print(stderr,
             "{}: error: this run needs about {} of memory or more for its all-to-all votes{}, but only {} is free\n"
             "      = use fewer agents, or run it anyway with `--any-memory`\n",
             command.file, rounded_bytes(needed), connections > 0 ? " and their TCP connections" : "",
             rounded_bytes(free));
  return false;
}

int execute(const RunCommand& command) {
  if (command.seeds > 1 && !command.out.empty())
    throw UserError("`--seeds` writes no results: omit `--out`, or use `conclave sweep`");
  if (command.seeds > 1 && command.twice) throw UserError("`--twice` is for one seed: omit `--seeds`");
  if (command.seeds > 1 && command.tables) throw UserError("`--seeds` writes no results: omit `--tables`");
  if (command.seeds > 1 && command.waits) throw UserError("`--waits` is for one seed: omit `--seeds`, or use a sweep");
  if (command.seeds > 1 && command.no_waits) throw UserError("`--seeds` measures no waits: omit `--no-waits`");
  if (command.waits && command.no_waits) throw UserError("`--waits` and `--no-waits` contradict each other: omit one");
  if (command.seeds > 1 && command.with_trace) throw UserError("`--seeds` writes no results: omit `--trace`");
  if (command.seeds > 1 && command.copy_data) throw UserError("`--seeds` writes no results: omit `--copy-data`");
  if (command.quiet && command.verbose) throw UserError("give either `--quiet` or `--verbose`");
  if (command.no_trace && command.with_trace) throw UserError("give either `--trace` or `--no-trace`");
  if (command.verbose && command.json) fmt::print(stderr, "conclave: warning: --verbose has no effect with --json\n");
  if (command.no_trace && command.compress)
    fmt::print(stderr, "conclave: warning: --compress has no effect with --no-trace\n");
  if (command.seeds > 1 && (command.compress || command.threads > 1))
    fmt::print(stderr, "conclave: warning: --compress and --threads have no effect with --seeds\n");
  if (command.seeds > 1 && command.cause_runs.given())
    fmt::print(stderr, "conclave: warning: --cause-runs has no effect with --seeds\n");
  if (command.seed) warn_about_set_seed(command.set, "--seed");
  const std::optional<SecondRun> second = command.twice ? SecondRun::requested() : std::nullopt;
  const InputRecord inputs;
  require_scenario(command.file);
  const GivenScenario given(command.file);
  const Loaded loaded = given.load({.set = command.set, .seed = command.seed, .swarm = command.swarm});
  // The command that reproduces one run of a sweep has a seed.
  if (!command.seed && !second && file_kind(command.file) == FileKind::sweep)
    fmt::print(stderr, "{}: note: this is a sweep, and `run` takes only its `scenario`; use `{} sweep run {}`\n",
               command.file, program_name(), shell_word(command.file));
  if (!loaded.scenario) {
    fmt::print(stderr, "{}", loaded.errors);
    return kExitUsage;
  }
  if (second) {
    second->perform(*loaded.scenario, request_of(command, {}).detail);
    return kExitOk;
  }
  if (!fits_memory(command, *loaded.scenario)) return kExitUsage;
  if (const auto warning =
          flow_warning(given, {.set = command.set, .seed = command.seed, .swarm = command.swarm}, *loaded.scenario))
    fmt::print(stderr, "{}: warning: {}\n", command.file, *warning);
  if (command.seeds > 1)
    return run_seeds({.scenario = {command.file, command.set, command.swarm},
                      .json = command.json,
                      .verbose = command.verbose,
                      .quiet = command.quiet,
                      .required = required_expectations(command, given, *loaded.scenario),
                      .first = loaded.scenario->seed,
                      .count = command.seeds,
                      .jobs = command.jobs,
                      .time_limit = command.time_limit},
                     given);
  const InputPaths paths = scenario_inputs(*loaded.scenario, inputs);
  const Recording recording = recording_of(command, given, *loaded.scenario);
  check_run_folder(recording.folder, *loaded.scenario, paths);
  NodeLogs logs(*loaded.scenario, recording.folder, paths);
  if (command.out.empty()) logs.require_unedited();
  try {
    return run_and_print(command, given, *loaded.scenario, recording, logs);
  } catch (const PlatformError& error) {
    fmt::print(stderr, "{}: error: platform: {}\n", command.file, error.what());
    return kExitUsage;
  }
}

/// A single run that exceeds its time limit keeps the results that it has, and fails like one of several seeds.
int execute_within_limit(const RunCommand& command) {
  if (command.seeds > 1 || command.time_limit == kNoTimeLimit) return execute(command);

  const InterruptTimer timer(command.time_limit);
  try {
    const int exit_code = execute(command);
    if (exit_code != kExitInterrupted || !timer.has_expired()) return exit_code;
  } catch (const UserError&) {
    if (!timer.has_expired()) throw;
  }
  fmt::print(stderr, "{}: error: the run has exceeded its `--time-limit` of {}\n", command.file,
             text(command.time_limit));
  return kExitCheckFailed;
}

}  // namespace

void add_run(const Command& app) {
  auto command = std::make_shared<RunCommand>();
  const Command run = app.add("run", "run a scenario and write its trace, metrics, verdict and fingerprint");
  run.option("FILE", command->file, "the scenario; `-` reads it from standard input").shipped().required();
  run.seed(command->seed, "use this seed instead of the scenario's");
  run.option("-o,--out", command->out, "the run folder (default: results/NAME-SEED, plus a hash of any --set)")
      .of("DIR");
  run.changes("--set", command->set, "override one value, as in agents.replica.count=7");
  run.flag("--json", command->json, "print one JSON object instead of the summary");
  run.flag("-v,--verbose", command->verbose, "print every result");
  run.flag("-q,--quiet", command->quiet, "print only the failures and the last line");
  run.flag("--trace", command->with_trace, "write the trace even if it is large");
  run.flag("--no-trace", command->no_trace, "do not write the trace; the fingerprint is the same");
  run.flag("--tables", command->tables,
           "keep every list in the results whole, and write work_units.csv even without a trace");
  run.flag("--copy-data", command->copy_data,
           "also copy the data files of Python code into the run folder; they can hold secrets");
  run.flag("--waits", command->waits, "divide the latency into its parts even if the run is large");
  run.flag("--no-waits", command->no_waits, "do not divide the latency into its parts, unless `expect` reads them");
  run.flag("--strict", command->strict,
           "fail on any unexpected warning, and on any missed `expect`; short for --set strict=true");
  run.flag("--swarm", command->swarm, "generate random faults for this seed from the scenario's `swarm` section");
  run.flag("--compress", command->compress, "write the trace, compressed with zstd");
  run.option("--threads", command->threads, "threads for the windowed executor; the result does not depend on it")
      .between(1, kThreadsMax);
  run.flag("--twice", command->twice, "run again in a new process, and fail if the events or outcomes differ");
  run.flag("--any-memory", command->any_memory, "run even if the memory estimate exceeds the free memory");
  command->cause_runs.declare(run);
  run.option("--seeds", command->seeds,
             "run N consecutive seeds and print means with confidence intervals; writes no run folder")
      .between(1, kSeedsMax);
  run.jobs(command->jobs);
  run.time_limit(command->time_limit);
  run.examples(R"(conclave run scenarios/gallery/pbft.yaml
conclave run FILE --seed 8 --set stop_at=10s      with another seed and an override
conclave run FILE --seeds 20                      means and confidence intervals over 20 seeds)");
  run.runs([command] {
    if (command->strict) command->set.emplace_back(kStrictSetting);
    return execute_within_limit(*command);
  });
}

}  // namespace conclave
