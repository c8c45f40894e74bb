#include "explorer/exploration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "core/hash.hpp"
#include "core/json.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/schedule_generator.hpp"
#include "explorer/search.hpp"
#include "explorer/shrink.hpp"
#include "process/interrupt.hpp"
#include "process/jobs.hpp"
#include "process/scratch.hpp"
#include "process/shell_word.hpp"
#include "report/causal_trace.hpp"
#include "report/phrases.hpp"
#include "run/given_scenario.hpp"
#include "run/judged_run.hpp"
#include "run/output_guard.hpp"
#include "scenario/yaml.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// The scenario as it is searched: a few concurrent requests, and time to recover after the faults.
struct Searched {
  std::vector<std::string> set;      ///< the overrides that give `extended`
  std::optional<Scenario> quick;     ///< for most executions
  std::optional<Scenario> extended;  ///< for those that fail, because timeouts back off
};

/// How many times longer an extended execution is.
constexpr std::int64_t kExtension = 10;

/// A fifth of the run, and enough for a dozen views to time out.
Duration time_for_faults(const Scenario& scenario) {
  constexpr std::int64_t kLatencies = 4000;
  Duration latency{};
  if (const auto* star = std::get_if<StarPlatform>(&scenario.platform)) latency = star->latency;
  return std::max(scenario.stop_at / 5, kLatencies * latency);
}

Searched prepare(const ExplorationOptions& request) {
  Searched searched{.set = request.set};
  const Loaded given = load_scenario(request.file, {.set = request.set});
  if (!given.scenario) throw InvalidScenario(given.errors);
  const Scenario& scenario = *given.scenario;
  if (scenario.roster.size() > kExploredAgentsMax)
    throw UserError(fmt::format("{} has {} agents, and a search at most {}: the faults that it looks for need few",
                                request.file, scenario.roster.size(), kExploredAgentsMax));
  if (scenario.checks.empty()) throw UserError(request.file + " has no `checks`: nothing could fail");
  for (const GroupSection& group : scenario.groups) {
    if (!group.workload || group.workload->requests == 0) continue;
    const auto requests = std::min<std::uint64_t>(group.workload->requests, request.requests);
    searched.set.push_back(fmt::format("agents.{}.workload.requests={}", group.name, requests));
    // So that they compete.
    searched.set.push_back(fmt::format("agents.{}.workload.every=1us", group.name));
    if (group.protocol.options.find("outstanding"))
      searched.set.push_back(fmt::format("agents.{}.{}.outstanding={}", group.name, group.protocol.name, requests));
  }
  const Duration heal = scenario.heal_at > Duration::zero() ? scenario.heal_at : time_for_faults(scenario);
  const Duration stop_at = std::max(scenario.stop_at, 5 * heal);
  searched.set.push_back(fmt::format("heal_at={}", text(heal)));
  // The scenario's latency bounds are for the fault-free case. The search only asks whether requests complete.
  const auto give_time = [&](Duration end) {
    std::vector<std::string> set = searched.set;
    set.push_back(fmt::format("stop_at={}", text(end)));
    for (std::size_t i = 0; i < scenario.checks.size(); i++) {
      if (!scenario.checks[i].options.find("within")) continue;
      Value options = scenario.checks[i].options;
      options.set("within", Value::scalar(text((end - heal) * 9 / 10)));
      set.push_back(fmt::format("checks[{}]={{{}: {}}}", i, scenario.checks[i].name, flow_text(options)));
    }
    return set;
  };
  Loaded quick = load_scenario(request.file, {.set = give_time(stop_at)});
  if (!quick.scenario) throw InvalidScenario(quick.errors);
  searched.quick = std::move(quick.scenario);
  searched.set = give_time(std::min(stop_at * kExtension, kLongestDuration));
  searched.extended = load_scenario(request.file, {.set = searched.set}).scenario;
  return searched;
}

/// How many more agents of the largest group may be Byzantine.
std::uint32_t byzantine_count(const ExplorationOptions& request, const Scenario& scenario) {
  if (request.byzantine != kToleratedByProtocol) return request.byzantine;
  const GroupSection* largest = &scenario.groups.front();
  for (const GroupSection& group : scenario.groups)
    if (group.count > largest->count) largest = &group;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, largest->protocol.name);
  if (protocol->family != "consensus" || protocol->crash_faults_only) return 0;
  std::uint32_t faulty = 0;
  for (const AgentId id : scenario.roster.find(largest->name)->agents) faulty += scenario.roster.honest(id) ? 0 : 1;
  const std::uint32_t tolerated = (largest->count - 1) / 3;
  return tolerated - std::min(tolerated, faulty);
}

/// The scenario as it was searched, with these faults besides its own.
/// An execution that would not terminate ends where the search stopped it.
Value with_faults(const ExplorationOptions& request, const Searched& searched, Value added,
                  std::optional<Time> cut_at = std::nullopt) {
  std::vector<std::string> set = searched.set;
  if (cut_at) {
    const Duration end = *cut_at - kStartOfRun;
    set.push_back(fmt::format("stop_at={}", text(end)));
    set.push_back(fmt::format("heal_at={}", text(std::min(end, searched.quick->heal_at))));
  }
  Value document = own_document(request.file, set);
  move_document(document, *searched.quick, request.out);
  const Value* written = document.find("faults");
  Value faults = written && written->is_list() ? *written : Value::list();
  for (Value& fault : added.items) faults.items.push_back(std::move(fault));
  document.set("faults", std::move(faults));
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", with the faults that a search found", true));
  return document;
}

std::string page(const ExplorationOptions& request, const Value& document) {
  return fmt::format("# Found by `conclave explore {}`.\n{}", shell_word(request.file), write_yaml(document));
}

SearchName name_of_search(const ExplorationOptions& request, const Scenario& scenario, const SearchOptions& options) {
  return {CONCLAVE_VERSION, fmt::format("{} liars, seed {}", options.liars, request.seed),
          hash128(fmt::format("{} {} {}", write_yaml(scenario.resolved), request.reliable, request.method)).text()};
}

/// A state of another version is copied first, because the search will replace it.
std::optional<SearchState> saved_state(const ExplorationOptions& request, const SearchName& search,
                                       std::uint32_t agents) {
  namespace fs = std::filesystem;
  if (request.state.empty() || !fs::exists(request.state)) return std::nullopt;
  try {
    SavedSearch saved = read_state(*read_input(request.state).text, search, agents);
    if (saved.version != search.version) {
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

/// Shrinks the counterexample and finds its point of no return.
Json describe(const ExplorationOptions& request, const Searched& searched, ScheduleRunner& runner,
              const Schedule& found) {
  const Scenario& scenario = *searched.quick;
  const Schedule schedule = shrink(runner, found);
  const Execution execution = runner.run(schedule);
  const Failure& failure = *execution.failure;
  const std::string& check = scenario.checks[failure.check].name;
  const Value faults = as_faults(schedule, scenario.roster);
  Json out{{"check", check},
           {"detail", failure.verdict.detail},
           {"deviations", schedule.size()},
           {"before_shrinking", found.size()},
           {"faults", Json::array()}};
  for (const Value& fault : faults.items) out["faults"].push_back(flow_text(fault));
  Value document = with_faults(request, searched, faults, execution.cut_at);
  expect_failure(document, check, failure.verdict.detail);
  if (const auto no_return = point_of_no_return(runner, schedule)) {
    Value& expect = *document.find("expect");
    expect.set("lost_from", Value::scalar(text(no_return->at - kStartOfRun)));
    out["no_return_s"] = seconds(no_return->at);
    out["no_return_ns"] = (no_return->at - kStartOfRun).count();
    out["continuations"] = no_return->continuations;
    if (no_return->last_good) {
      const Time end = *no_return->last_good + Duration(1);
      Value good = with_faults(request, searched, runner.faults_until(schedule, end));
      good.set("seed", Value::scalar(fmt::format("{}", scenario.seed + no_return->good_number)));
      out["last_good_s"] = seconds(*no_return->last_good);
      out["good_scenario"] = page(request, good);
      expect.set("good", Value::scalar(std::filesystem::path(good_file(request.out)).filename(), true));
    }
  }
  out["scenario"] = page(request, document);
  return out;
}

/// Runs in a child process, because the run that confirms a counterexample needs another SimGrid engine.
/// Returns the result as JSON, or an object with `error` if the scenario cannot be explored.
std::string run_search(const ExplorationOptions& request, const Searched& searched, const SearchOptions& options,
                       const ExplorationMonitor& monitor) {
  const Scenario& scenario = *searched.quick;
  const Run run(scenario);
  hear_interrupts();
  ScheduleRunner runner(scenario, *searched.extended, run);
  const Execution baseline = runner.run({});
  if (baseline.injection_points.empty())
    return json_line(Json{{"error", "no agent sends a message, so there is nothing to explore"}});
  if (baseline.vacuous.size() == scenario.checks.size())
    return json_line(Json{{"error", "every check is vacuous without faults, so a search could find nothing"}});
  Json warnings = Json::array();
  for (const std::uint32_t check : baseline.vacuous)
    warnings.push_back(fmt::format("`{}` is vacuous without faults: it examined nothing", scenario.checks[check].name));
  const SearchResult result = search(runner, options);
  const double seconds_taken = monitor.finish();
  if (!result.crashes.empty()) throw std::runtime_error("an execution crashed: " + result.crashes.front());

  Json situations = Json::object();
  for (std::size_t i = 0; i < kSituations; i++)
    situations[std::string(describe(static_cast<CoverageGoal>(i)))] = result.state.situations[i];
  Json report{{"file", request.file},
              {"schedules", result.state.schedules},
              {"single", result.state.single},
              {"all_single", result.state.all_single},
              {"kinds", result.state.entries.size()},
              {"liars", options.liars},
              {"situations", std::move(situations)},
              {"search_s", seconds_taken},
              {"warnings", std::move(warnings)},
              {"interrupted", interrupt_asked.load()}};
  if (result.found) report["found"] = describe(request, searched, runner, *result.found);
  return json_line(report);
}

/// Checks that the counterexample fails on the timed engine, and adds the events at the point of no return. Returns
/// false if it was interrupted.
bool confirm(const std::string& file, Json& found) {
  const Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const auto answer = in_child([&] { return json_line(run_file(file, {}, {folder, Recording::Trace::plain})); });
  if (!answer) return false;
  const Json run = parse_json<Json>(*answer);
  const auto& checks = run["checks"];
  if (std::none_of(checks.begin(), checks.end(),
                   [&](const Json& check) { return check["name"] == found["check"] && check["verdict"] == "fail"; }))
    throw std::logic_error(
        fmt::format("{} fails `{}` in the search but not in a timed run", file, found["check"].get<std::string>()));
  if (found.contains("no_return_ns"))
    found["no_return"] = what_happened(CausalTrace(folder / kTraceFile), found["no_return_ns"]);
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

}  // namespace

std::optional<Json> explore(const ExplorationOptions& request, const ExplorationMonitor& monitor) {
  const InputRecord inputs;
  require_scenario(request.file);
  const Searched searched = prepare(request);
  check_outputs(request, *searched.quick, inputs);
  hear_interrupts();
  const Scenario& scenario = *searched.quick;
  SearchOptions options{.liars = byzantine_count(request, scenario), .seed = request.seed, .jobs = request.jobs};
  options.enough = monitor.should_stop;
  options.method = static_cast<SearchMethod>(std::find(kSearchMethods.begin(), kSearchMethods.end(), request.method) -
                                             kSearchMethods.begin());
  if (request.schedules > 0) options.schedules = request.schedules;
  if (request.reliable) options.kept = scenario.heal_at / kDeviationsMax;  // several add up
  const SearchName name = name_of_search(request, scenario, options);
  const std::optional<SearchState> known = saved_state(request, name, scenario.roster.size());
  if (known) options.known = &*known;
  if (!request.state.empty())
    options.remember = [&](const SearchState& state) { write_file(request.state, write_state(state, name)); };
  const auto answer = in_child([&] { return run_search(request, searched, options, monitor); });
  if (!answer) return std::nullopt;
  Json report = parse_json<Json>(*answer);
  if (report.contains("error")) throw UserError(request.file + ": " + report["error"].get<std::string>());
  if (report.contains("found")) {
    Json& found = report["found"];
    const std::string& out = request.out;
    write_file(out, found["scenario"].get<std::string>());
    if (!confirm(out, found)) {
      fmt::print(stderr, "{} holds a counterexample that no timed run has confirmed yet\n", out);
      return std::nullopt;
    }
    found["scenario"] = out;
    found["repeat"] = fmt::format("{} run {}", program_name(), shell_word(out));
    if (found.contains("good_scenario")) {
      const std::string good = good_file(out);
      write_file(good, found["good_scenario"].get<std::string>());
      found["good_scenario"] = good;
      found["compare"] = fmt::format("{} report {} {}", program_name(), shell_word(out), shell_word(good));
    }
  }
  return report;
}

}  // namespace conclave
