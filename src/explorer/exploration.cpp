#include "explorer/exploration.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <bit>
#include <filesystem>
#include <map>
#include <stdexcept>
#include <utility>

#include "core/hash.hpp"
#include "core/join_text.hpp"
#include "core/json.hpp"
#include "core/stake.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/exact_counterexample.hpp"
#include "explorer/failure_shrinker.hpp"
#include "explorer/search.hpp"
#include "explorer/shrink.hpp"
#include "explorer/survey.hpp"
#include "explorer/timer_survey.hpp"
#include "process/interrupt.hpp"
#include "process/scratch.hpp"
#include "process/shell_word.hpp"
#include "report/causal_trace.hpp"
#include "report/phrases.hpp"
#include "run/given_scenario.hpp"
#include "run/judged_run.hpp"
#include "run/output_guard.hpp"
#include "scenario/stake_section.hpp"
#include "scenario/yaml.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

// How long each stage may outlast `--seconds`. The search and the confirmation are then killed.
constexpr double kShrinkGraceSeconds = 2;
constexpr double kSearchGraceSeconds = 4;
constexpr double kConfirmGraceSeconds = 5;

/// How many further searches may look for a better counterexample.
constexpr std::uint64_t kFurtherSearchesMax = 3;
/// Each has this many times the schedules of the first search, within these bounds.
constexpr std::uint64_t kFurtherSchedulesFactor = 4, kFurtherSchedulesMin = 1000, kFurtherSchedulesMax = 20'000;

/// The text of each, by its path.
using WrittenFiles = std::map<std::string, std::string>;

/// What all stages of an exploration read.
struct Exploration {
  const ExplorationOptions& request;
  const InputRecord& inputs;
  const SearchScenario& searched;
  const SearchControl& control;
  const Survey& survey;
  const Adversary& adversary;
};

/// The scenario as it was searched, for a run of this length. An execution that would not terminate ends at `cut_at`,
/// where the search stopped it.
Value searched_document(const ExplorationOptions& request, const InputRecord& inputs, const SearchVariant& searched,
                        Duration stop_at, std::optional<Time> cut_at = std::nullopt) {
  std::vector<std::string> set = searched.overrides(stop_at);
  if (cut_at) {
    const Duration end = *cut_at - kStartOfRun;
    set.push_back(fmt::format("stop_at={}", text(end)));
    set.push_back(fmt::format("heal_at={}", text(std::min(end, searched.quick.heal_at))));
  }
  Value document = own_document(request.file, set);
  pin_stake(document, searched.quick);  // the file may get another seed
  move_document(document, searched.quick, inputs, request.out);
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", with the faults that a search found", true));
  return document;
}

FaultList faults_in(const Value& document) {
  const Value* written = document.find("faults");
  return written ? written->items : FaultList();
}

Value with_case(Value document, const FaultCase& faults) {
  document.set("seed", Value::scalar(fmt::format("{}", faults.seed)));
  document.set("faults", Value::list(faults.faults));
  return document;
}

/// The document's own faults, and then those of the schedule.
FaultCase case_with(const Value& document, const Schedule& schedule, const Scenario& scenario, bool layered) {
  FaultCase all{faults_in(document), seed_of(schedule).value_or(scenario.seed)};
  Value added = as_faults(schedule, scenario, layered);
  for (Value& fault : added.items) all.faults.push_back(std::move(fault));
  return all;
}

std::string page(const ExplorationOptions& request, const Value& document) {
  return fmt::format("# Found by `conclave explore {}`.\n{}", shell_word(request.file), write_yaml(document));
}

SearchName name_of_search(const ExplorationOptions& request, const Scenario& scenario, const Adversary& adversary) {
  const std::string settings = fmt::format(
      "{} {} {} {} {} {}", write_yaml(scenario.resolved), static_cast<int>(adversary.links), request.method,
      adversary.group.name, join_text(adversary.excluded, ","), join_text(adversary.without_generators, ","));
  return {CONCLAVE_VERSION, adversary.byzantine, request.seed, hash128(settings + scenario.python_hash).text()};
}

/// A state of another version is copied first, because the search will replace it.
std::optional<SearchState> saved_state(const ExplorationOptions& request, const SearchName& search,
                                       std::uint32_t agents) {
  namespace fs = std::filesystem;
  if (request.state.empty() || !fs::exists(request.state)) return std::nullopt;
  try {
    SavedSearch saved = read_state(*read_input(request.state).text, search, agents);
    if (!saved.verified) {
      const std::string copy = request.state + ".before-" + search.version;
      fs::copy_file(request.state, copy, fs::copy_options::skip_existing);
      fmt::print(
          stderr,
          "warning: resuming from {}, which version {} wrote; that it belongs to this scenario cannot be checked. "
          "The original is kept as {}\n",
          request.state, saved.version, copy);
    }
    return std::move(saved.state);
  } catch (const std::runtime_error& error) {
    throw UserError(fmt::format("cannot resume from {}: {}", request.state, error.what()));
  }
}

/// The file for the passing run that is closest to the counterexample.
std::string good_file(const std::string& out) {
  return std::filesystem::path(out).replace_extension().string() + "_good.yaml";
}

std::size_t count_faults(const Schedule& schedule) {
  return schedule.size() - (seed_of(schedule) ? 1 : 0);
}

/// Shrinks the schedule as far as time allows. `faults` has the entries of the file as one text.
Json shrink_schedule(const Exploration& exploration, Counterexample found) {
  const SearchVariant& variant = exploration.searched.of(found.workload);
  const Scenario& scenario = variant.quick;
  const Run run(scenario);
  ScheduleRunner runner(variant, run, exploration.adversary.layered);
  const std::size_t before = count_faults(found.schedule);
  bool shrunk = true;
  runner.stop_when([&control = exploration.control] { return control.should_stop(kShrinkGraceSeconds); });
  try {
    shrink(runner, found);
  } catch (const ExecutionStopped&) {
    shrunk = false;
  }
  const Value document = searched_document(exploration.request, exploration.inputs, variant, variant.extended_stop);
  const FaultCase failing = case_with(document, found.schedule, scenario, exploration.adversary.layered);
  Json out{{"check", scenario.checks[found.check].name},
           {"detail", found.detail},
           {"deviations", count_faults(found.schedule)},
           {"before_shrinking", before},
           {"shrunk", shrunk},
           {"generator", found.generator.empty() ? Json() : Json(found.generator)},
           {"workload", kSearchWorkloadNames[index(found.workload)]}};
  out["execution"] = {{"check", found.check},
                      {"workload", index(found.workload)},
                      {"faults", flow_text(Value::list(failing.faults))},
                      {"seed", failing.seed},
                      {"stop_ns", found.stop_at.count()}};
  if (found.cut_at) out["execution"]["cut_ns"] = nanoseconds(*found.cut_at);
  return out;
}

/// Writes the scenario of an execution that crashed, and throws std::runtime_error.
[[noreturn]] void report_crash(const ExplorationOptions& request, const std::string& message, const Value& document) {
  write_file(request.out, page(request, document));
  throw std::runtime_error(
      fmt::format("{}\n      = reproduce: {} run {}", message, program_name(), shell_word(request.out)));
}

[[noreturn]] void report_crash(const Exploration& exploration, const SearchCrash& crash, std::uint64_t schedules) {
  const std::string message = fmt::format("an execution crashed after {} schedules: {}", schedules, crash.cause);
  if (!crash.schedule) throw std::runtime_error(message);
  const SearchVariant& variant = exploration.searched.of(crash.workload);
  const Value document = searched_document(exploration.request, exploration.inputs, variant, variant.extended_stop);
  report_crash(exploration.request, message,
               with_case(document, case_with(document, *crash.schedule, variant.quick, exploration.adversary.layered)));
}

[[noreturn]] void report_early_crash(const ExplorationOptions& request, const std::exception& cause,
                                     const Value& document) {
  report_crash(request, fmt::format("an execution crashed before the search: {}", cause.what()), document);
}

Json fault_model_json(const Adversary& adversary) {
  constexpr const char* kLinks[] = {"lossy", "reliable", "timely"};  // by LinkAssumption
  Json timers = Json::array();
  for (const Duration timeout : adversary.timeouts) timers.push_back(seconds(timeout));
  Json model{{"group", adversary.group.name},
             {"f", adversary.f ? Json(*adversary.f) : Json()},
             {"faulty", adversary.faulty},
             {"links", kLinks[static_cast<int>(adversary.links)]},
             {"disks", std::popcount(adversary.with_disk)},
             {"heal_at_s", seconds(adversary.heal_at)},
             {"timers_s", std::move(timers)}};
  if (adversary.stake)
    model["stake"] = {{"total", adversary.group.stake->total()},
                      {"tolerated", adversary.stake->tolerated},
                      {"faulty", adversary.stake->faulty},
                      {"byzantine", adversary.stake->byzantine}};
  return model;
}

std::string removed_losses_warning(const SearchScenario& searched) {
  const Scenario& scenario = searched.concurrent.quick;
  std::optional<std::string> reason = needs_timely_gossip(scenario);
  if (reason && searched.written.heal_at == Duration::zero())
    reason = "gossip survives them only with some probability";
  return fmt::format(
      "the scenario's `loss` and `partition` faults were left out, because {}; --lossy keeps them, and `{} run "
      "--seeds N` tests them without a search",
      reason.value_or(needs_reliable_links(scenario).value_or("")), program_name());
}

/// Without `found`.
Json search_report(const Exploration& exploration, const SearchResult& result, bool as_written = false) {
  const auto& [request, inputs, searched, control, survey, adversary] = exploration;
  const Scenario& scenario = searched.concurrent.quick;
  Json situations = Json::object();
  for (std::size_t i = 0; i < kSituations; i++)
    situations[std::string(describe(static_cast<CoverageGoal>(i)))] = result.state.situations[i];
  Json tried = Json::object(), not_tried = Json::object();
  for (std::size_t i = 0; i < kSearchedFaults.size(); i++)
    tried[std::string(kSearchedFaults[i])] = result.state.tried[i];
  for (const auto& [fault, reason] : faults_not_tried(adversary, result.state)) not_tried[fault] = reason;
  Json report{{"file", request.file},
              {"schedules", result.state.schedules},
              {"single", result.state.single},
              {"all_single", result.state.all_single},
              {"kinds", result.state.entries.size()},
              {"liars", adversary.byzantine},
              {"fault_model", fault_model_json(adversary)},
              {"situations", std::move(situations)},
              {"tried", std::move(tried)},
              {"not_tried", std::move(not_tried)},
              {"relaxed", searched.relaxed},
              {"changed", searched.changed},
              {"search_s", control.elapsed_s()},
              {"warnings", search_warnings(scenario, survey, adversary, result)},
              {"interrupted", interrupt_asked.load()}};
  if (searched.losses_removed && !as_written) report["warnings"].push_back(removed_losses_warning(searched));
  return report;
}

/// Runs in a child process, because the run that confirms a counterexample needs another SimGrid engine. Returns the
/// result as JSON.
std::string run_search(const Exploration& exploration, const SearchOptions& options) {
  hear_interrupts();
  const SearchResult result = search({exploration.searched, exploration.adversary, exploration.control}, options);
  if (result.crash) report_crash(exploration, *result.crash, result.state.schedules);
  Json report = search_report(exploration, result);
  if (result.found) report["found"] = shrink_schedule(exploration, *result.found);
  return json_line(report);
}

/// Whether the check fails on the timed engine; nothing if an interrupt or the time limit came first. If it does, and
/// there is a point of no return, adds the events at that point.
std::optional<bool> confirm(const std::string& text, const std::string& file, const SearchControl& control,
                            Json& found) {
  const Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const bool explains = found.contains("no_return_ns");
  const auto run_and_explain = [&] {
    // Not from the file: an earlier one at that path was read before, and the input record would return its content.
    const Loaded loaded = load_scenario_text(text, file);
    if (!loaded.scenario) throw std::runtime_error(loaded.errors);
    Json run = run_scenario(*loaded.scenario, {explains ? folder : std::filesystem::path(), Recording::Trace::plain});
    if (explains) run["no_return"] = what_happened(CausalTrace(folder / kTraceFile), found["no_return_ns"]);
    return json_line(run);
  };
  const auto answer = control.in_child(run_and_explain, kConfirmGraceSeconds);
  if (!answer) return std::nullopt;
  const Json run = parse_json<Json>(*answer);
  const auto& checks = run["checks"];
  const auto failed = std::find_if(checks.begin(), checks.end(), [&](const Json& check) {
    return check["name"] == found["check"] && check["verdict"] == "fail";
  });
  if (failed == checks.end()) return false;
  if (failed->contains("reworded")) found["reworded"] = failed->at("reworded");
  if (explains) found["no_return"] = run["no_return"];
  return true;
}

void check_outputs(const ExplorationOptions& request, const Scenario& scenario, const InputRecord& inputs) {
  namespace fs = std::filesystem;
  for (const std::string& out : {request.out, good_file(request.out)}) {
    check_output_of(scenario, inputs, out, OutputKind::scenario, "--out");
    if (!request.state.empty() &&
        fs::weakly_canonical(fs::absolute(out)) == fs::weakly_canonical(fs::absolute(request.state)))
      throw UserError(out + " would hold both the counterexample and the saved state: change --out or --state");
  }
  check_output_of(scenario, inputs, request.state, OutputKind::search_state, "--state");
}

/// Adds to `found` what every counterexample has.
void describe_file(const ExplorationOptions& request, const FaultList& faults, const std::vector<std::string>& causes,
                   Json& found) {
  found["faults"] = Json::array();
  for (const Value& fault : faults) found["faults"].push_back(flow_text(fault));
  found["causes"] = causes;
  found["scenario"] = request.out;
  found["repeat"] = fmt::format("{} run {}", program_name(), shell_word(request.out));
}

/// `found` gets the description of the counterexample.
WrittenFiles write_counterexample(const Exploration& exploration, const SearchVariant& variant,
                                  const ExactCounterexample& exact, Json& found) {
  const ExplorationOptions& request = exploration.request;
  Value document =
      with_case(searched_document(request, exploration.inputs, variant, exact.stop_at, exact.cut_at), exact.failing);
  WrittenFiles files;
  found["detail"] = exact.detail;
  if (exact.failing.seed != variant.quick.seed) found["seed"] = exact.failing.seed;
  describe_file(request, exact.failing.faults, exact.causes, found);
  expect_failure(document, found["check"], exact.detail, exact.causes);
  if (const std::optional<NoReturn>& no_return = exact.no_return) {
    Value& expect = *document.find("expect");
    expect.set("lost_from", Value::scalar(text(no_return->at - kStartOfRun)));
    found["no_return_s"] = seconds(no_return->at);
    found["no_return_ns"] = nanoseconds(no_return->at);
    found["continuations"] = kContinuations;
    if (no_return->last_good) {
      const std::string good = good_file(request.out);
      const Value searched = searched_document(request, exploration.inputs, variant, exact.stop_at);
      files[good] = page(request, with_case(searched, no_return->good));
      expect.set("good", Value::scalar(std::filesystem::path(good).filename(), true));
      found["last_good_s"] = seconds(*no_return->last_good);
      found["good_scenario"] = good;
      found["compare"] = fmt::format("{} report {} {}", program_name(), shell_word(request.out), shell_word(good));
    }
  }
  files[request.out] = page(request, document);
  for (const auto& [path, text] : files) write_file(path, text);
  return files;
}

/// The `execution` of shrink_schedule().
ExactCounterexample as_found(const Json& execution, const std::string& detail) {
  Diagnostics none;
  ExactCounterexample found;
  found.failing = {parse_yaml(execution["faults"].get<std::string>(), none).value_or(Value()).items, execution["seed"]};
  found.detail = detail;
  found.stop_at = Duration(execution["stop_ns"].get<Duration::rep>());
  if (execution.contains("cut_ns")) found.cut_at = Time(Duration(execution["cut_ns"].get<Duration::rep>()));
  return found;
}

std::string unconfirmed_text(const ExplorationOptions& request) {
  return request.out + " holds a counterexample that no timed run has confirmed yet";
}

void warn_of_unfinished_shrinking(const std::string& out, Json& report) {
  if (report["found"]["shrunk"] == false)
    report["warnings"].push_back(fmt::format(
        "a limit of time or work ended the shrinking; continue with `{} shrink {}`", program_name(), shell_word(out)));
}

/// Makes the report's counterexample exact, writes its files and confirms it. Returns nothing after an interrupt.
std::optional<WrittenFiles> publish(const Exploration& exploration, Json& report) {
  const auto& [request, inputs, searched, control, survey, adversary] = exploration;
  Json schedule = std::move(report["found"]);
  const Json execution = std::move(schedule["execution"]);
  schedule.erase("execution");
  const SearchVariant& variant = searched.of(static_cast<SearchWorkload>(execution["workload"].get<int>()));
  const ExactCounterexample inexact = as_found(execution, schedule["detail"]);
  const FaultList own = faults_in(searched_document(request, inputs, variant, variant.extended_stop));
  const std::optional<ExactCounterexample> exact =
      make_exact({variant.quick, execution["check"], &variant}, inexact.failing,
                 {adversary.links != LinkAssumption::timely, &own, control.time_left(kShrinkGraceSeconds)}, control);
  Json found;
  WrittenFiles files;
  std::optional<bool> confirmed = false;
  bool is_exact = false;
  for (const ExactCounterexample* tried : {exact ? &*exact : nullptr, &inexact}) {
    if (!tried || confirmed != false) continue;
    found = schedule;
    is_exact = tried != &inexact;
    found["shrunk"] = schedule["shrunk"] == true && (is_exact ? tried->complete : !control.should_stop());
    files = write_counterexample(exploration, variant, *tried, found);
    confirmed = confirm(files[request.out], request.out, control, found);
  }
  const std::string check = found["check"];
  if (confirmed == false)
    throw std::logic_error(fmt::format("{} fails `{}` in the search but not in a timed run", request.out, check));
  if (!confirmed && interrupt_asked) return std::nullopt;
  found["confirmed"] = confirmed.has_value();
  found["held"] = test_robustness(files[request.out], request.out, check, control.time_left(kConfirmGraceSeconds));
  report["found"] = std::move(found);
  warn_of_unfinished_shrinking(request.out, report);
  if (!is_exact && !control.should_stop())
    report["warnings"].push_back("the faults are as the search found them, because no exact ones were confirmed");
  if (!confirmed) report["warnings"].push_back(unconfirmed_text(request));
  return files;
}

/// The report of a search with a counterexample for this check. Nothing if there is none, also after a crash or a stop.
std::optional<Json> search_again(const Exploration& exploration, const SearchOptions& options, const Json& check) {
  const auto find = [&] {
    hear_interrupts();
    const SearchResult result = search({exploration.searched, exploration.adversary, exploration.control}, options);
    if (!result.found) return json_line(Json());
    Json report = search_report(exploration, result);
    report["found"] = shrink_schedule(exploration, *result.found);
    return json_line(report);
  };
  const auto answer = exploration.control.in_child(find, kSearchGraceSeconds);
  const Json report = answer ? parse_json<Json>(*answer) : Json();
  return !report.is_null() && report["found"]["check"] == check ? std::optional(report) : std::nullopt;
}

/// Of a counterexample; less is better.
struct Weakness {
  bool fragile = false;    ///< it can pass with other latencies
  bool random = false;     ///< it has a random fault, and needs its seed
  std::size_t excess = 0;  ///< faults beyond those of a schedule
  auto operator<=>(const Weakness&) const = default;
};

Weakness weakness_of(const Json& found) {
  const auto is_random = [](const std::string& fault) {
    Diagnostics none;
    return parse_yaml(fault, none).value_or(Value::map()).find("probability") != nullptr;
  };
  const auto faults = found["faults"].get<std::vector<std::string>>();
  return {found["held"]["other_latencies"] == false,
          found["held"]["other_seeds"] == false && std::ranges::any_of(faults, is_random),
          std::max(faults.size(), kDeviationsMax) - kDeviationsMax};
}

/// Shrinking stays close to one execution. It cannot widen every race with a timer, because no fault makes a message
/// faster, nor shorten a long way to the failure. So a weak counterexample is replaced by those of further searches.
void prefer_lasting(const Exploration& exploration, SearchOptions options, WrittenFiles files, Json& report) {
  const auto& [request, inputs, searched, control, survey, adversary] = exploration;
  if (weakness_of(report["found"]) == Weakness()) return;
  if (report["found"]["generator"].is_null()) {  // every seed would find the same single deviation
    if (options.method != SearchMethod::all || report["found"]["deviations"] == 0) return;
    options.method = SearchMethod::random;
  }
  options.known = nullptr;
  options.remember = nullptr;
  options.schedules =
      std::min(options.schedules, std::clamp(kFurtherSchedulesFactor * report["schedules"].get<std::uint64_t>(),
                                             kFurtherSchedulesMin, kFurtherSchedulesMax));
  // Random faults take a long way to a failure, and faults at single steps a short one. So those are tried first.
  const Weakness first = weakness_of(report["found"]);
  const std::uint64_t timed = options.method == SearchMethod::all && (first.random || first.excess > 0) ? 1 : 0;
  for (std::uint64_t further = 1; further <= timed + kFurtherSearchesMax && !control.should_stop(); further++) {
    SearchOptions again = options;
    again.seed = request.seed + further - timed;
    if (further == timed) again.method = SearchMethod::timed;
    std::optional<Json> other = search_again(exploration, again, report["found"]["check"]);
    if (!other && further == timed) continue;
    if (!other) return;
    const std::optional<WrittenFiles> written = publish(exploration, *other);
    const Json& found = (*other)["found"];
    // Without causes its faults are as the search found them, and after a stop it may be untested.
    if (written && !found["causes"].empty() && !control.should_stop() &&
        weakness_of(found) < weakness_of(report["found"])) {
      for (const char* key : {"found", "warnings"}) report[key] = (*other)[key];
      report["found"]["further_searches"] = further;
      if (weakness_of(report["found"]) == Weakness()) return;
      files = *written;
    }
    for (const auto& [path, text] : files) write_file(path, text);
  }
}

/// The report for a scenario that fails without a search. Returns nothing after an interrupt.
std::optional<Json> report_written_failure(const Exploration& exploration, const Scenario& scenario,
                                           const std::string& check) {
  const ExplorationOptions& request = exploration.request;
  SearchResult none;
  none.found.emplace();
  Json report = search_report(exploration, none, true);
  const ShrinkOptions options{.file = request.file,
                              .overrides = {.set = request.set},
                              .check = check,
                              .jobs = request.jobs,
                              .out = request.out};
  const std::optional<ShrunkScenario> small =
      shrink_failure(scenario, exploration.inputs, options, exploration.control);
  if (!small && interrupt_asked) return std::nullopt;
  if (!small)
    throw UserError(fmt::format("{} fails `{}` without a search; use `{} run`", request.file, check, program_name()));
  write_file(request.out, page(request, small->document));
  Json& found = report["found"] = {{"check", check},           {"detail", small->detail},   {"deviations", 0},
                                   {"before_shrinking", 0},    {"shrunk", small->complete}, {"generator", nullptr},
                                   {"workload", "as_written"}, {"confirmed", true},         {"held", small->held}};
  if (!small->reworded.empty()) found["reworded"] = small->reworded;
  describe_file(request, faults_in(small->document), small->causes, found);
  warn_of_unfinished_shrinking(request.out, report);
  return report;
}

/// Returns nothing after an interrupt.
std::optional<WrittenRun> check_as_written(const ExplorationOptions& request, const InputRecord& inputs,
                                           const Scenario& scenario, const SearchControl& control) {
  try {
    return run_as_written(scenario, control);
  } catch (const std::runtime_error& error) {
    Value document = own_document(request.file, request.set);
    move_document(document, scenario, inputs, request.out);
    report_early_crash(request, error, document);
  }
}

/// The execution of the survey of timers that crashed.
Value survey_document(const ExplorationOptions& request, const InputRecord& inputs, const SearchVariant& variant,
                      const SurveyCrash& crash) {
  const Duration stop_at = std::clamp(2 * (crash.at - kStartOfRun), variant.quick.stop_at, kLongestDuration);
  const Value document = searched_document(request, inputs, variant, stop_at);
  Schedule deaf;
  if (crash.cut_off != 0) deaf.push_back({.act = Deviation::Act::lose, .others = crash.cut_off});
  Value crashing = with_case(document, case_with(document, deaf, variant.quick, false));
  // Losses end at `heal_at`, and those of the survey never do.
  if (crash.cut_off != 0 && crash.at >= Time(variant.quick.heal_at)) remove_key(crashing, "heal_at");
  return crashing;
}

/// Loads the scenario again with all workloads, and with time for its timers. Returns nothing after an interrupt.
std::optional<SearchScenario> load_with_timers(const ExplorationOptions& request, const SearchControl& control,
                                               const InputRecord& inputs, const SearchVariant& first,
                                               std::vector<Duration>& timeouts) {
  std::optional<TimerSurvey> timers;
  try {
    timers = survey_timers(first, attacked_group(first.quick, request.faults.group).name, control);
  } catch (const SurveyCrash& crash) {
    report_early_crash(request, crash, survey_document(request, inputs, first, crash));
  }
  if (interrupt_asked) return std::nullopt;
  if (!timers)
    throw UserError(request.file + ": one execution takes longer than --seconds allows for the whole search");
  timeouts = timers->timeouts;
  SearchScenarioOptions loading{request.set, request.requests, request.faults.links == LinkAssumption::lossy};
  // Over timely links no fault outlasts a timer anyway.
  if (adversary_of(first.quick, request.faults, 0).links != LinkAssumption::timely)
    loading.least_heal_at = timers->heal_at;
  loading.paced = !request.faults.leaves_out(SearchedFault::late_requests);
  return load_for_search(request.file, loading);
}

/// Returns nothing after an interrupt.
std::optional<Json> search_and_publish(const Exploration& exploration) {
  const auto& [request, inputs, searched, control, survey, adversary] = exploration;
  const Scenario& scenario = searched.concurrent.quick;
  SearchOptions options{.has_views = survey.has_views, .seed = request.seed, .jobs = request.jobs};
  options.method =
      static_cast<SearchMethod>(std::ranges::find(kSearchMethods, request.method) - kSearchMethods.begin());
  if (request.schedules > 0) options.schedules = request.schedules;
  const SearchName name = name_of_search(request, scenario, adversary);
  const std::optional<SearchState> known = saved_state(request, name, scenario.roster.size());
  if (known) options.known = &*known;
  if (!request.state.empty())
    options.remember = [&file = request.state, &name](const SearchState& state) {
      write_file(file, write_state(state, name));
    };
  const auto search_or_output_error = [&] {
    try {
      return run_search(exploration, options);
    } catch (const OutputError& error) {  // the parent would take an exception for a crash
      return json_line(Json{{"output_error", error.what()}});
    }
  };
  const auto answer = control.in_child(search_or_output_error, kSearchGraceSeconds);
  if (!answer && interrupt_asked) return std::nullopt;
  if (!answer) throw UserError(request.file + ": an execution was still running well after --seconds, and was killed");
  Json report = parse_json<Json>(*answer);
  if (report.contains("output_error")) throw UserError(report["output_error"].get<std::string>());
  if (!report.contains("found")) return report;
  const std::optional<WrittenFiles> files = publish(exploration, report);
  if (!files) {
    fmt::print(stderr, "{}\n", unconfirmed_text(request));
    return std::nullopt;
  }
  prefer_lasting(exploration, options, *files, report);
  return report;
}

}  // namespace

std::optional<Json> explore(const ExplorationOptions& request, const ExplorationMonitor& monitor) {
  const InputRecord inputs;
  require_scenario(request.file);
  const SearchControl control(monitor, request.seconds);
  const SearchScenario first =
      load_for_search(request.file, {request.set, request.requests, request.faults.links == LinkAssumption::lossy});
  check_outputs(request, first.concurrent.quick, inputs);
  const Adversary planned = adversary_of(first.concurrent.quick, request.faults, 0);
  hear_interrupts();
  const std::optional<WrittenRun> written = check_as_written(request, inputs, first.written, control);
  if (!written) return std::nullopt;
  if (!written->violated.empty()) {
    Survey none;
    none.warnings = written->warnings;
    return report_written_failure({request, inputs, first, control, none, planned}, first.written, written->violated);
  }
  std::vector<Duration> timeouts;
  const std::optional<SearchScenario> searched = load_with_timers(request, control, inputs, first.concurrent, timeouts);
  if (!searched) return std::nullopt;
  const SearchVariant& variant = searched->concurrent;
  const Scenario& scenario = variant.quick;
  std::optional<Survey> survey;
  try {
    survey = survey_scenario(variant, *written, control);
  } catch (const UserError&) {
    throw;
  } catch (const std::runtime_error& error) {
    report_early_crash(request, error, searched_document(request, inputs, variant, scenario.stop_at));
  }
  if (!survey) return std::nullopt;
  Adversary adversary = adversary_of(scenario, request.faults, survey->hosts_down);
  adversary.timeouts = std::move(timeouts);
  if (!searched->paced && adversary.allows(SearchedFault::late_requests))
    adversary.excluded[index(SearchedFault::late_requests)] = "no workload has several requests before `heal_at`";

  return search_and_publish({request, inputs, *searched, control, *survey, adversary});
}

}  // namespace conclave
