// conclave swarm FILE…: many seeds of scenarios, each with faults of its own drawn from the scenario's section `swarm`.
// Runs are done in child processes, so a crash is a finding like any other.

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/commands.hpp"
#include "cli/run_sources.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/units.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "regression/swarm_runs.hpp"
#include "regression/test_junit.hpp"
#include "run/given_scenario.hpp"
#include "run/output_guard.hpp"
#include "scenario/load.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Findings that are printed in full: after that many, they are counted.
constexpr std::uint64_t kFindingsShown = 20;

struct SwarmCommand : SwarmOptions {
  std::string junit;
  bool json = false;
  bool strict = false;
};

class Swarm {
 public:
  explicit Swarm(const SwarmCommand& command) : command_(command) {}

  int run() {
    std::optional<Output> junit;
    if (!command_.junit.empty()) junit.emplace(command_.junit);  // now: it would be a pity to find out at the end
    run_swarm(command_, [this](const SwarmRun& run) { take(run); });
    if (junit) junit->write(junit_xml("conclave swarm", cases_)), junit->close();
    if (command_.json) {
      const Json all{{"passed", runs_ - findings_},
                     {"failed", findings_},
                     {"interrupted", interrupt_asked.load()},
                     {"findings", std::move(shown_)},
                     {"warnings", advice_json(warnings_, "warning")},
                     {"notes", advice_json(notes_, "note")}};
      fmt::print("{}\n", json_line(all));
    } else {
      print_advice(warnings_, Style(colour_allowed(stdout)).red("!") + " warning");
      print_advice(notes_, "  note");
      fmt::print("{} passed, {} failed{}\n", runs_ - findings_, findings_, interrupt_asked ? ", interrupted" : "");
    }
    if (interrupt_asked) return kExitInterrupted;
    return findings_ == 0 ? kExitOk : kExitCheckFailed;
  }

 private:
  /// The runs of one file that have a warning or note on the same topic.
  struct AdviceGroup {
    std::uint64_t runs = 0;
    SwarmRun first;    ///< the one with the lowest seed
    AdvisoryTopic topic;  ///< in that run
  };
  using AdviceGroups = std::map<std::pair<std::string, std::string>, AdviceGroup>;  ///< by file and topic

  static void count_advice(const SwarmRun& run, const std::vector<AdvisoryTopic>& topics, AdviceGroups& groups) {
    for (const AdvisoryTopic& topic : topics) {
      AdviceGroup& group = groups[{run.file, topic.key}];
      if (group.runs++ > 0 && group.first.seed < run.seed) continue;
      group.first = run;
      group.topic = topic;
    }
  }

  Json advice_json(const AdviceGroups& groups, const char* level) const {
    Json all = Json::array();
    for (const auto& [key, group] : groups)
      all.push_back({{"file", group.first.file},
                     {"runs", group.runs},
                     {"seed", group.first.seed},
                     {level, group.topic.text},
                     {"kind", group.topic.kind},
                     {"repeat", repeat_command(group.first)}});
    return all;
  }

  static void print_advice(const AdviceGroups& groups, std::string_view label) {
    for (const auto& [key, group] : groups)
      fmt::print("{} in {} {} of {}, first with seed {}: {}\n", label, group.runs, group.runs == 1 ? "run" : "runs",
                 group.first.file, group.first.seed, group.topic.text);
  }

  void take(const SwarmRun& run) {
    runs_++;
    count_advice(run, run.warnings, warnings_);
    count_advice(run, run.notes, notes_);
    const std::string& finding = run.finding;
    if (!command_.junit.empty())
      cases_.push_back({run.file, fmt::format("seed {}", run.seed), run.wall_time_s,
                        finding.empty() ? finding : finding + "reproduce: " + repeat_command(run)});
    if (finding.empty()) return;
    if (++findings_ <= kFindingsShown) show(run, finding);
    if (findings_ == kFindingsShown + 1 && !command_.json) fmt::print("further findings are only counted\n");
  }

  std::string repeat_command(const SwarmRun& run) const {
    std::string text = fmt::format("{} run {} --swarm --seed {}", program_name(), shell_word(run.file), run.seed);
    for (const std::string& change : command_.set) text += " --set " + shell_word(change);
    return text;
  }

  void show(const SwarmRun& run, const std::string& finding) {
    if (command_.json)
      return shown_.push_back(
          {{"file", run.file}, {"seed", run.seed}, {"finding", finding}, {"repeat", repeat_command(run)}});
    const Style style(colour_allowed(stdout));
    fmt::print("{} {} seed {}\n", style.red("✘"), run.file, run.seed);
    std::size_t begin = 0;
    for (std::size_t end; (end = finding.find('\n', begin)) != std::string::npos; begin = end + 1)
      fmt::print("    {}\n", finding.substr(begin, end - begin));
    fmt::print("    reproduce: {}\n", repeat_command(run));
  }

  const SwarmCommand& command_;
  std::uint64_t runs_ = 0;
  std::uint64_t findings_ = 0;
  Json shown_ = Json::array();   ///< for `--json`
  std::vector<TestCase> cases_;  ///< for `--junit`, in the order in which they ended
  AdviceGroups warnings_;
  AdviceGroups notes_;
};

int execute(const SwarmCommand& command) {
  warn_about_set_seed(command.set, "--first");
  const InputRecord inputs;  // all runs see the files as they are now
  check_output_of({command.files.begin(), command.files.end()}, {.set = command.set}, command.junit, "--junit");
  // A scenario that is refused is refused once, not once for each seed.
  for (const std::string& file : command.files) {
    require_scenario(file);
    const Loaded loaded = load_scenario(file, {.set = command.set, .seed = command.first, .swarm = true});
    if (loaded.scenario) continue;
    fmt::print(stderr, "{}", loaded.errors);
    return kExitUsage;
  }
  hear_interrupts();
  return Swarm(command).run();
}

}  // namespace

void add_swarm(const Command& app) {
  auto command = std::make_shared<SwarmCommand>();
  const Command swarm = app.add("swarm", "run many seeds, each with random faults from the scenario's `swarm` section");
  swarm.option("FILE", command->files, "scenarios that have a `swarm` section").shipped().required();
  swarm.option("--seeds", command->seeds, "number of seeds per scenario (default: 100)")
      .between(1, std::uint64_t{1} << 40);
  swarm.option("--first", command->first, "the first seed (default: 1)").between(0, std::uint64_t{1} << 62);
  swarm.jobs(command->jobs);
  swarm.time_limit(command->time_limit);
  swarm.changes("--set", command->set, "override one value, as in agents.replica.count=7");
  swarm.option("--junit", command->junit, "also write the results to this file as JUnit XML").of("FILE");
  swarm.flag("--strict", command->strict, "fail on any warning, such as for unfinished work");
  swarm.flag("--json", command->json, "print one JSON object");
  swarm.examples(R"(conclave swarm scenarios/swarm/pbft.yaml --seeds 1000      look for crashes and violations
conclave shrink FILE --swarm --seed 17                     minimise the faults of a failing seed)");
  swarm.runs([command] {
    if (command->strict) command->set.emplace_back("strict=true");
    return execute(*command);
  });
}

}  // namespace conclave
