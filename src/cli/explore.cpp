// conclave explore FILE: searches for a schedule under which a check of the scenario fails, makes it small, and writes
// it as a scenario of its own.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>

#include "cli/commands.hpp"
#include "cli/progress.hpp"
#include "cli/style.hpp"
#include "core/hash.hpp"
#include "core/json.hpp"
#include "core/user_error.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/schedule_generator.hpp"
#include "explorer/search.hpp"
#include "explorer/shrink.hpp"
#include "process/in_child.hpp"
#include "process/interrupt.hpp"
#include "process/scratch.hpp"
#include "process/shell_word.hpp"
#include "report/causal_trace.hpp"
#include "report/phrases.hpp"
#include "run/judged_run.hpp"
#include "scenario/named_file.hpp"
#include "scenario/yaml.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// As many liars as the protocol should bear.
constexpr unsigned kWhatIsBorne = ~0u;

struct ExploreCommand {
  std::string file;
  std::uint64_t schedules = 0;
  std::uint64_t seconds = 0;
  std::uint64_t requests = 2;
  unsigned liars = kWhatIsBorne;
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  bool reliable = false;
  std::string method = "all";
  std::string state;
  std::vector<std::string> set;
  std::string out = "found.yaml";
  bool json = false;
};

/// The scenario as it is searched: few requests at once, and time for the protocol to go on after the faults.
struct Searched {
  std::vector<std::string> set;      ///< what makes it so, `extended` included
  std::optional<Scenario> quick;     ///< for most plays
  std::optional<Scenario> extended;  ///< for those that fail: protocols wait longer and longer
  std::string errors;
};

/// How much longer a patient run is.
constexpr std::int64_t kPatience = 10;

/// A fifth of the run, and enough for a dozen views to time out.
Duration time_for_faults(const Scenario& scenario) {
  constexpr std::int64_t kLatencies = 4000;
  Duration latency{};
  if (const auto* star = std::get_if<StarPlatform>(&scenario.platform)) latency = star->latency;
  return std::max(scenario.stop_at / 5, kLatencies * latency);
}

Searched prepare(const ExploreCommand& command) {
  Searched searched{.set = command.set};
  Loaded given = load_scenario(command.file, {.set = command.set});
  searched.errors = given.errors;
  if (!given.scenario) return searched;
  const Scenario& scenario = *given.scenario;
  if (scenario.roster.size() > kExploredAgentsMax)
    throw UserError(fmt::format("{} has {} agents, and a search at most {}: the faults that it looks for need few",
                                command.file, scenario.roster.size(), kExploredAgentsMax));
  if (scenario.checks.empty()) throw UserError(command.file + " has no `checks`: nothing could fail");
  for (const GroupSection& group : scenario.groups) {
    if (!group.workload || group.workload->requests == 0) continue;
    const auto requests = std::min<std::uint64_t>(group.workload->requests, command.requests);
    searched.set.push_back(fmt::format("agents.{}.workload.requests={}", group.name, requests));
    // So that they compete.
    searched.set.push_back(fmt::format("agents.{}.workload.every=1us", group.name));
    if (group.protocol.options.find("outstanding"))
      searched.set.push_back(fmt::format("agents.{}.{}.outstanding={}", group.name, group.protocol.name, requests));
  }
  const Duration heal = scenario.heal_at > Duration::zero() ? scenario.heal_at : time_for_faults(scenario);
  const Duration stop_at = std::max(scenario.stop_at, 5 * heal);
  searched.set.push_back(fmt::format("heal_at={}", text(heal)));
  // A bound that the scenario gives holds where nothing is wrong. What counts here is whether requests complete at all.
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
  searched.quick = load_scenario(command.file, {.set = give_time(stop_at)}).scenario;
  searched.set = give_time(std::min(stop_at * kPatience, kLongestDuration));
  searched.extended = load_scenario(command.file, {.set = searched.set}).scenario;
  return searched;
}

/// How many more of the largest group may lie: what protocols for liars bear, unless told otherwise.
std::uint32_t liars_of(const ExploreCommand& command, const Scenario& scenario) {
  if (command.liars != kWhatIsBorne) return command.liars;
  const GroupSection* largest = &scenario.groups.front();
  for (const GroupSection& group : scenario.groups)
    if (group.count > largest->count) largest = &group;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, largest->protocol.name);
  if (protocol->family != "consensus" || protocol->crash_faults_only) return 0;
  std::uint32_t faulty = 0;
  for (const AgentId id : scenario.roster.find(largest->name)->agents) faulty += scenario.roster.honest(id) ? 0 : 1;
  const std::uint32_t borne = (largest->count - 1) / 3;
  return borne - std::min(borne, faulty);
}

/// The scenario as it was searched, with these faults besides its own.
/// One that would go on for ever ends where the search has stopped it.
Value with_faults(const ExploreCommand& command, const Searched& searched, Value added,
                  std::optional<Time> cut_at = std::nullopt) {
  std::vector<std::string> set = searched.set;
  if (cut_at) {
    const Duration end = *cut_at - kStartOfRun;
    set.push_back(fmt::format("stop_at={}", text(end)));
    set.push_back(fmt::format("heal_at={}", text(std::min(end, searched.quick->heal_at))));
  }
  Value document = own_document(command.file, set);
  move_document(document, *searched.quick, command.out);
  const Value* written = document.find("faults");
  Value faults = written && written->is_list() ? *written : Value::list();
  for (Value& fault : added.items) faults.items.push_back(std::move(fault));
  document.set("faults", std::move(faults));
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", but for what a search has found", true));
  return document;
}

std::string page(const ExploreCommand& command, const Value& document) {
  return fmt::format("# Found by `conclave explore {}`.\n{}", shell_word(command.file), write_yaml(document));
}

/// Which search it is that a state belongs to.
std::string name_of_search(const ExploreCommand& command, const Scenario& scenario, const SearchOptions& options) {
  return fmt::format(
      "{} {} liars, seed {}, {}", CONCLAVE_VERSION, options.liars, command.seed,
      hash128(fmt::format("{} {} {}", write_yaml(scenario.resolved), command.reliable, command.method)).text());
}

std::optional<SearchState> state_to_go_on_with(const ExploreCommand& command, const std::string& search) {
  if (command.state.empty() || !std::filesystem::exists(command.state)) return std::nullopt;
  try {
    return read_state(text_of_file(command.state), search);
  } catch (const std::runtime_error& error) {
    throw UserError(fmt::format("cannot go on with {}: {}", command.state, error.what()));
  }
}

/// Where the run is written that went well.
std::string good_file(const std::string& out) {
  return std::filesystem::path(out).replace_extension().string() + "_good.yaml";
}

/// What was found, small, and how it came to that.
Json describe(const ExploreCommand& command, const Searched& searched, ScheduleRunner& runner, const Schedule& found) {
  const Scenario& scenario = *searched.quick;
  const Schedule schedule = shrink(runner, found);
  const Execution play = runner.play(schedule);
  const Failure& failure = *play.failure;
  const std::string& check = scenario.checks[failure.check].name;
  const Value faults = as_faults(schedule, scenario.roster);
  Json out{{"check", check},
           {"detail", failure.verdict.detail},
           {"deviations", schedule.size()},
           {"before_shrinking", found.size()},
           {"faults", Json::array()}};
  for (const Value& fault : faults.items) out["faults"].push_back(flow_text(fault));
  Value document = with_faults(command, searched, faults, play.cut_at);
  expect_failure(document, check, failure.verdict.detail);
  if (const auto no_return = point_of_no_return(runner, schedule)) {
    Value& expect = *document.find("expect");
    expect.set("lost_from", Value::scalar(text(no_return->at - kStartOfRun)));
    out["no_return_s"] = seconds(no_return->at);
    out["no_return_ns"] = (no_return->at - kStartOfRun).count();
    out["continuations"] = no_return->continuations;
    if (no_return->last_good) {
      const Time end = *no_return->last_good + Duration(1);
      Value good = with_faults(command, searched, runner.faults_until(schedule, end));
      good.set("seed", Value::scalar(fmt::format("{}", scenario.seed + no_return->good_number)));
      out["last_good_s"] = seconds(*no_return->last_good);
      out["good_scenario"] = page(command, good);
      expect.set("good", Value::scalar(std::filesystem::path(good_file(command.out)).filename(), true));
    }
  }
  out["scenario"] = page(command, document);
  return out;
}

/// In the order of SearchMethod.
const std::vector<std::string> kMethods{"all", "single", "varied", "by_view", "twins"};

/// The search itself, in a process of its own: SimGrid's engine is one per process, and the run that confirms what was
/// found needs one too.
std::string explore(const ExploreCommand& command, const Searched& searched, SearchOptions options) {
  const Scenario& scenario = *searched.quick;
  const Run run(scenario);
  hear_interrupts();
  ScheduleRunner runner(scenario, *searched.extended, run);
  Progress progress(std::chrono::seconds(1));
  options.enough = [&](std::uint64_t schedules) {
    progress.show([&] { return fmt::format("{} schedules", schedules); });
    return interrupt_asked || (command.seconds > 0 && progress.seconds() >= static_cast<double>(command.seconds));
  };
  const SearchResult result = search(runner, options);
  progress.clear();
  if (!result.crashes.empty()) throw std::runtime_error("a play crashed: " + result.crashes.front());

  Json situations = Json::object();
  for (std::size_t i = 0; i < kSituations; i++)
    situations[std::string(describe(static_cast<CoverageGoal>(i)))] = result.state.situations[i];
  Json report{{"file", command.file},
              {"schedules", result.state.schedules},
              {"single", result.state.single},
              {"all_single", result.state.all_single},
              {"kinds", result.state.entries.size()},
              {"liars", options.liars},
              {"situations", std::move(situations)},
              {"search_s", progress.seconds()},
              {"interrupted", interrupt_asked.load()}};
  if (result.found) report["found"] = describe(command, searched, runner, *result.found);
  return json_line(report);
}

/// What the timed engine makes of it: the scenario fails the same check, or the search has found nothing that can
/// happen. Says what happened at the point of no return. False if it was interrupted.
bool confirm(const std::string& file, Json& found) {
  const Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const auto answer = in_child([&] { return json_line(run_file(file, {}, {folder, Recording::Trace::plain})); });
  if (!answer) return false;
  const Json run = parse_json<Json>(*answer);
  const auto& checks = run["checks"];
  if (std::none_of(checks.begin(), checks.end(),
                   [&](const Json& check) { return check["name"] == found["check"] && check["verdict"] == "fail"; }))
    throw std::logic_error(fmt::format("{} fails `{}` in rehearsal only", file, found["check"].get<std::string>()));
  if (found.contains("no_return_ns"))
    found["no_return"] = what_happened(CausalTrace(folder / kTraceFile), found["no_return_ns"]);
  return true;
}

void print(const Json& report) {
  const Style style(colour_allowed(stdout));
  fmt::print("{} schedules in {:.1f} s: {}{} with one deviation, the others drawn with up to {}\n",
             report["schedules"].get<std::uint64_t>(), report["search_s"].get<double>(),
             report["all_single"] ? "all " : "", report["single"].get<std::uint64_t>(), kDeviationsMax);
  fmt::print("{} kinds of plays; {} may lie\n", report["kinds"].get<std::uint64_t>(),
             report["liars"].get<std::uint64_t>());
  for (const auto& [situation, count] : report["situations"].items())
    fmt::print("  {:>10}  {}\n", count.get<std::uint64_t>(), situation);
  if (!report.contains("found")) return fmt::print("{} nothing found within these bounds\n", style.green("✔"));
  const Json& found = report["found"];
  fmt::print("\n{} {}: {}\n", style.red("✘"), found["check"].get<std::string>(), found["detail"].get<std::string>());
  for (const Json& fault : found["faults"]) fmt::print("    {}\n", fault.get<std::string>());
  if (found.contains("no_return_s"))
    fmt::print("    from {:.6f} s on it could not be helped: {} continuations without further faults all fail\n",
               found["no_return_s"].get<double>(), found["continuations"].get<std::uint64_t>());
  for (const Json& sentence : found.value("no_return", Json::array()))
    fmt::print("      {}\n", sentence.get<std::string>());
  fmt::print("    repeat: {}\n", found["repeat"].get<std::string>());
  if (found.contains("compare"))
    fmt::print("    had the faults ended at {:.6f} s, it could go well: {}\n", found["last_good_s"].get<double>(),
               found["compare"].get<std::string>());
}

int execute(const ExploreCommand& command) {
  keep_own_file(command.file, command.out);
  keep_own_file(command.file, good_file(command.out));
  const Searched searched = prepare(command);
  if (!searched.quick) {
    fmt::print(stderr, "{}", searched.errors);
    return kExitUsage;
  }
  hear_interrupts();
  const Scenario& scenario = *searched.quick;
  SearchOptions options{.liars = liars_of(command, scenario), .seed = command.seed, .jobs = command.jobs};
  options.method =
      static_cast<SearchMethod>(std::find(kMethods.begin(), kMethods.end(), command.method) - kMethods.begin());
  if (command.schedules > 0) options.schedules = command.schedules;
  if (command.reliable) options.kept = scenario.heal_at / kDeviationsMax;  // several add up
  const std::string name = name_of_search(command, scenario, options);
  const std::optional<SearchState> known = state_to_go_on_with(command, name);
  if (known) options.known = &*known;
  if (!command.state.empty())
    options.remember = [&](const SearchState& state) { write_file(command.state, write_state(state, name)); };
  const auto answer = in_child([&] { return explore(command, searched, options); });
  if (!answer) return kExitInterrupted;  // before it had begun
  Json report = parse_json<Json>(*answer);
  if (report.contains("found")) {
    Json& found = report["found"];
    const std::string& out = command.out;
    write_file(out, found["scenario"].get<std::string>());
    if (!confirm(out, found)) {
      fmt::print(stderr, "{} was found, and not yet tried in a timed run\n", out);
      return kExitInterrupted;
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
  command.json ? fmt::print("{}\n", json_line(report)) : print(report);
  if (report.contains("found")) return kExitCheckFailed;
  return report["interrupted"] ? kExitInterrupted : kExitOk;
}

}  // namespace

void add_explore(const Command& app) {
  auto command = std::make_shared<ExploreCommand>();
  const Command explore = app.add("explore", "search for a schedule that breaks a protocol, and make it small");
  explore.option("FILE", command->file, "an ordinary scenario; its checks are the judges").shipped().required();
  explore.option("--schedules", command->schedules, "how many to play at most (default: 1000000)")
      .between(1, std::uint64_t{1} << 40);
  explore.option("--seconds", command->seconds, "end after this time; `--schedules` repeats exactly")
      .between(1, std::uint64_t{1} << 30);
  explore.option("--requests", command->requests, "of each client at most (default: 2)").between(1, 1000);
  explore.option("--liars", command->liars, "agents that may lie (default: what the protocol should bear)")
      .between(0, kExploredAgentsMax);
  explore.option("--seed", command->seed, "of the search (default: 1)").between(0, std::uint64_t{1} << 62);
  explore.jobs(command->jobs);
  explore.option("--method", command->method, "search in one way alone, to compare them").one_of(kMethods);
  explore.flag("--reliable", command->reliable, "messages are late, never lost: for protocols that ask this of links");
  explore.option("--state", command->state,
                 "what the search knows is kept in this file, and another call goes on with it");
  explore.changes("--set", command->set, "change one value, as for `run`");
  explore.option("-o,--out", command->out, "the scenario that fails is written here (default: found.yaml)");
  explore.flag("--json", command->json, "print one JSON object");
  explore.runs([command] { return execute(*command); });
}

}  // namespace conclave
