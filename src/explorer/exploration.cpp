#include "explorer/exploration.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <bit>
#include <filesystem>
#include <stdexcept>

#include "core/hash.hpp"
#include "core/join_text.hpp"
#include "core/json.hpp"
#include "core/stake.hpp"
#include "explorer/counterexample_file.hpp"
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

/// What all stages of an exploration read.
struct Exploration {
  const ExplorationOptions& request;
  const InputRecord& inputs;
  const SearchScenario& searched;
  const SearchControl& control;
  const Survey& survey;
  const Adversary& adversary;
};

/// The scenario as it was searched, with these faults besides its own.
/// An execution that would not terminate ends where the search stopped it.
Value with_faults(const Exploration& exploration, SearchWorkload workload, Value added,
                  std::optional<Time> cut_at = std::nullopt) {
  const ExplorationOptions& request = exploration.request;
  const SearchVariant& searched = exploration.searched.of(workload);
  std::vector<std::string> set = searched.set;
  if (cut_at) {
    const Duration end = *cut_at - kStartOfRun;
    set.push_back(fmt::format("stop_at={}", text(end)));
    set.push_back(fmt::format("heal_at={}", text(std::min(end, searched.quick.heal_at))));
  }
  Value document = own_document(request.file, set);
  pin_stake(document, searched.quick);  // the file may get another seed
  move_document(document, searched.quick, exploration.inputs, request.out);
  const Value* written = document.find("faults");
  Value faults = written && written->is_list() ? *written : Value::list();
  for (Value& fault : added.items) faults.items.push_back(std::move(fault));
  document.set("faults", std::move(faults));
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", with the faults that a search found", true));
  return document;
}

Value with_schedule(const Exploration& exploration, SearchWorkload workload, const Schedule& schedule,
                    std::optional<Time> cut_at = std::nullopt) {
  const Roster& roster = exploration.searched.of(workload).quick.roster;
  Value document =
      with_faults(exploration, workload, as_faults(schedule, roster, exploration.adversary.layered), cut_at);
  if (const auto seed = seed_of(schedule)) document.set("seed", Value::scalar(fmt::format("{}", *seed)));
  return document;
}

std::string page(const ExplorationOptions& request, const Value& document) {
  return fmt::format("# Found by `conclave explore {}`.\n{}", shell_word(request.file), write_yaml(document));
}

SearchName name_of_search(const ExplorationOptions& request, const Scenario& scenario, const Adversary& adversary) {
  const std::string settings =
      fmt::format("{} {} {} {} {}", write_yaml(scenario.resolved), static_cast<int>(adversary.links), request.method,
                  adversary.group.name, join_text(adversary.excluded, ","));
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

/// Shrinks the counterexample and finds its point of no return, as far as time allows.
Json describe(const Exploration& exploration, Counterexample found) {
  const ExplorationOptions& request = exploration.request;
  const SearchVariant& variant = exploration.searched.of(found.workload);
  const Scenario& scenario = variant.quick;
  const Run run(scenario);
  ScheduleRunner runner(scenario, variant.extended, run, exploration.adversary.layered);
  const std::size_t before = count_faults(found.schedule);
  const Schedule& schedule = found.schedule;
  bool shrunk = false;
  std::optional<NoReturn> no_return;
  runner.stop_when([&control = exploration.control] { return control.should_stop(kShrinkGraceSeconds); });
  try {
    shrink(runner, found);
    shrunk = true;
    no_return = point_of_no_return(runner, schedule);
  } catch (const ExecutionStopped&) {
    no_return.reset();
  }
  const std::string& check = scenario.checks[found.check].name;
  const Value faults = as_faults(schedule, scenario.roster, exploration.adversary.layered);
  Json out{{"check", check},
           {"detail", found.detail},
           {"deviations", count_faults(schedule)},
           {"before_shrinking", before},
           {"shrunk", shrunk},
           {"faults", Json::array()}};
  for (const Value& fault : faults.items) out["faults"].push_back(flow_text(fault));
  Value document = with_schedule(exploration, found.workload, schedule, found.cut_at);
  if (const auto seed = seed_of(schedule)) out["seed"] = *seed;
  out["workload"] = kSearchWorkloadNames[index(found.workload)];
  expect_failure(document, check, found.detail);
  if (no_return) {
    Value& expect = *document.find("expect");
    expect.set("lost_from", Value::scalar(text(no_return->at - kStartOfRun)));
    out["no_return_s"] = seconds(no_return->at);
    out["no_return_ns"] = (no_return->at - kStartOfRun).count();
    out["continuations"] = no_return->continuations;
    if (no_return->last_good) {
      const Time end = *no_return->last_good + Duration(1);
      Value good = with_faults(exploration, found.workload, runner.faults_until(schedule, end, no_return->good_number));
      good.set("seed", Value::scalar(fmt::format("{}", runner.seed_until(schedule, no_return->good_number))));
      out["last_good_s"] = seconds(*no_return->last_good);
      out["good_scenario"] = page(request, good);
      expect.set("good", Value::scalar(std::filesystem::path(good_file(request.out)).filename(), true));
    }
  }
  out["scenario"] = page(request, document);
  return out;
}

/// Writes the scenario of the execution that crashed, if it is known, and throws std::runtime_error.
[[noreturn]] void report_crash(const Exploration& exploration, const SearchCrash& crash, std::uint64_t schedules) {
  std::string message = fmt::format("an execution crashed after {} schedules: {}", schedules, crash.cause);
  if (crash.schedule) {
    const ExplorationOptions& request = exploration.request;
    write_file(request.out, page(request, with_schedule(exploration, crash.workload, *crash.schedule)));
    message += fmt::format("\n      = reproduce: {} run {}", program_name(), shell_word(request.out));
  }
  throw std::runtime_error(message);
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

/// Runs in a child process, because the run that confirms a counterexample needs another SimGrid engine. Returns the
/// result as JSON.
std::string run_search(const Exploration& exploration, const SearchOptions& options) {
  const auto& [request, inputs, searched, control, survey, adversary] = exploration;
  hear_interrupts();
  const Scenario& scenario = searched.concurrent.quick;
  const SearchResult result = search({searched, adversary, control}, options);
  const double seconds_taken = control.elapsed_s();
  if (result.crash) report_crash(exploration, *result.crash, result.state.schedules);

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
              {"search_s", seconds_taken},
              {"warnings", search_warnings(scenario, survey, adversary, result)},
              {"interrupted", interrupt_asked.load()}};
  if (searched.losses_removed)
    report["warnings"].push_back(
        fmt::format("the scenario's `loss` and `partition` faults were left out, because {}; --lossy keeps them",
                    needs_timely_gossip(scenario).value_or(needs_reliable_links(scenario).value_or(""))));
  if (result.found) report["found"] = describe(exploration, *result.found);
  return json_line(report);
}

/// Checks that the counterexample fails on the timed engine, and adds the events at the point of no return. Returns
/// false if an interrupt or the time limit came first.
bool confirm(const std::string& file, const SearchControl& control, Json& found) {
  const Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const bool explains = found.contains("no_return_ns");
  const auto run_and_explain = [&] {
    // Not from the file: an earlier one at that path was read before, and the input record would return its content.
    const Loaded loaded = load_scenario_text(found["scenario"].get<std::string>(), file);
    if (!loaded.scenario) throw std::runtime_error(loaded.errors);
    Json run = run_scenario(*loaded.scenario, {explains ? folder : std::filesystem::path(), Recording::Trace::plain});
    if (explains) run["no_return"] = what_happened(CausalTrace(folder / kTraceFile), found["no_return_ns"]);
    return json_line(run);
  };
  const auto answer = control.in_child(run_and_explain, kConfirmGraceSeconds);
  if (!answer) return false;
  const Json run = parse_json<Json>(*answer);
  const auto& checks = run["checks"];
  if (std::none_of(checks.begin(), checks.end(),
                   [&](const Json& check) { return check["name"] == found["check"] && check["verdict"] == "fail"; }))
    throw std::logic_error(
        fmt::format("{} fails `{}` in the search but not in a timed run", file, found["check"].get<std::string>()));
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

/// Writes the files of the report's counterexample and confirms it. Returns false after an interrupt.
bool publish(const ExplorationOptions& request, const SearchControl& control, Json& report) {
  Json& found = report["found"];
  const std::string& out = request.out;
  write_file(out, found["scenario"].get<std::string>());
  const bool confirmed = confirm(out, control, found);
  const std::string unconfirmed = out + " holds a counterexample that no timed run has confirmed yet";
  if (!confirmed && interrupt_asked) {
    fmt::print(stderr, "{}\n", unconfirmed);
    return false;
  }
  if (found["shrunk"] == false)
    report["warnings"].push_back(fmt::format("the time limit ended the shrinking; continue with `{} shrink {}`",
                                             program_name(), shell_word(out)));
  if (!confirmed) report["warnings"].push_back(unconfirmed);
  found["confirmed"] = confirmed;
  found["scenario"] = out;
  found["repeat"] = fmt::format("{} run {}", program_name(), shell_word(out));
  if (found.contains("good_scenario")) {
    const std::string good = good_file(out);
    write_file(good, found["good_scenario"].get<std::string>());
    found["good_scenario"] = good;
    found["compare"] = fmt::format("{} report {} {}", program_name(), shell_word(out), shell_word(good));
  }
  return true;
}

/// Loads the scenario again with all workloads, and with time for its timers. Returns nothing after an interrupt.
std::optional<SearchScenario> load_with_timers(const ExplorationOptions& request, const SearchControl& control,
                                               const InputRecord& inputs, std::vector<Duration>& timeouts) {
  SearchScenarioOptions loading{request.set, request.requests, request.faults.links == LinkAssumption::lossy};
  const Scenario scenario = load_for_search(request.file, loading).concurrent.quick;
  check_outputs(request, scenario, inputs);
  const std::string group = attacked_group(scenario, request.faults.group).name;
  hear_interrupts();
  const std::optional<TimerSurvey> timers = survey_timers(scenario, group, control);
  if (interrupt_asked) return std::nullopt;
  if (!timers)
    throw UserError(request.file + ": one execution takes longer than --seconds allows for the whole search");
  timeouts = timers->timeouts;
  // Over timely links no fault outlasts a timer anyway.
  if (adversary_of(scenario, request.faults, 0).links != LinkAssumption::timely)
    loading.least_heal_at = timers->heal_at;
  loading.paced = !request.faults.leaves_out(SearchedFault::late_requests);
  return load_for_search(request.file, loading);
}

}  // namespace

std::optional<Json> explore(const ExplorationOptions& request, const ExplorationMonitor& monitor) {
  const InputRecord inputs;
  require_scenario(request.file);
  const SearchControl control(monitor, request.seconds);
  std::vector<Duration> timeouts;
  const std::optional<SearchScenario> searched = load_with_timers(request, control, inputs, timeouts);
  if (!searched) return std::nullopt;
  const Scenario& scenario = searched->concurrent.quick;
  const std::optional<Survey> survey = survey_scenario(searched->concurrent, request.set, control);
  if (!survey) return std::nullopt;
  Adversary adversary = adversary_of(scenario, request.faults, survey->hosts_down);
  adversary.timeouts = std::move(timeouts);
  if (!searched->paced && adversary.allows(SearchedFault::late_requests))
    adversary.excluded[index(SearchedFault::late_requests)] = "no workload has several requests before `heal_at`";

  SearchOptions options{.has_views = survey->has_views, .seed = request.seed, .jobs = request.jobs};
  options.method =
      static_cast<SearchMethod>(std::ranges::find(kSearchMethods, request.method) - kSearchMethods.begin());
  if (request.schedules > 0) options.schedules = request.schedules;
  const SearchName name = name_of_search(request, scenario, adversary);
  const std::optional<SearchState> known = saved_state(request, name, scenario.roster.size());
  if (known) options.known = &*known;
  if (!request.state.empty())
    options.remember = [&](const SearchState& state) { write_file(request.state, write_state(state, name)); };
  const Exploration exploration{request, inputs, *searched, control, *survey, adversary};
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
  if (report.contains("found") && !publish(request, control, report)) return std::nullopt;
  return report;
}

}  // namespace conclave
