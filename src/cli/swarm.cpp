// conclave swarm FILE…: many seeds of scenarios, each with faults of its own drawn from the scenario's section `swarm`.
// Each run is a process, so a crash is a finding like any other; it is a fork of this one, which has loaded everything
// already.

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/units.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "process/workers.hpp"
#include "regression/test_junit.hpp"
#include "run/judged_run.hpp"
#include "scenario/load.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Findings that are printed in full: after that many, they are counted.
constexpr std::uint64_t kFindingsShown = 20;

struct SwarmCommand {
  std::vector<std::string> files;
  std::uint64_t seeds = 100;
  std::uint64_t first = 1;
  unsigned jobs = 1;
  Duration time_limit = std::chrono::seconds(60);
  std::vector<std::string> set;
  std::string junit;
  bool json = false;
};

/// One run, in the child. What it found, empty if all checks hold.
std::string run_one(const std::string& file, const Overrides& overrides) {
  const Loaded loaded = load_scenario(file, overrides);
  if (!loaded.scenario) return "the scenario is refused:\n" + loaded.errors;
  Run run(*loaded.scenario);
  const Report report = judge_run(*loaded.scenario, run);
  std::string finding;
  for (const CheckResult& check : report.checks)
    if (!check.verdict.holds) finding += fmt::format("{}: {}\n", check.name, check.verdict.detail);
  if (finding.empty()) return finding;
  for (const std::string& fault : loaded.scenario->drawn) finding += fmt::format("drawn: {}\n", fault);
  return finding;
}

class Swarm {
 public:
  explicit Swarm(const SwarmCommand& command) : command_(command), workers_(command.jobs, command.time_limit) {}

  int run() {
    std::optional<Output> junit;
    if (!command_.junit.empty()) junit.emplace(command_.junit);  // now: it would be a pity to find out at the end
    const std::uint64_t total = command_.seeds * command_.files.size();
    for (std::uint64_t next = 0; !interrupt_asked && (next < total || !workers_.idle());) {
      while (next < total && !workers_.full()) start(next++);
      for (const Workers::Ended& ended : workers_.wait()) take(ended);
    }
    if (junit) junit->write(junit_xml("conclave swarm", cases_)), junit->close();
    if (command_.json) {
      const Json all{{"passed", runs_ - findings_},
                     {"failed", findings_},
                     {"interrupted", interrupt_asked.load()},
                     {"findings", std::move(shown_)}};
      fmt::print("{}\n", json_line(all));
    } else {
      fmt::print("{} passed, {} failed{}\n", runs_ - findings_, findings_, interrupt_asked ? ", interrupted" : "");
    }
    if (interrupt_asked) return kExitInterrupted;
    return findings_ == 0 ? kExitOk : kExitCheckFailed;
  }

 private:
  const std::string& file(std::uint64_t number) const { return command_.files[number % command_.files.size()]; }
  std::uint64_t seed(std::uint64_t number) const { return command_.first + number / command_.files.size(); }

  void start(std::uint64_t number) {
    workers_.start(number,
                   [&] { return run_one(file(number), {.set = command_.set, .seed = seed(number), .swarm = true}); });
  }

  void take(const Workers::Ended& run) {
    runs_++;
    std::string finding = run.output;
    if (run.timed_out) {
      finding = fmt::format("takes too long: killed after {}\n", text(command_.time_limit));
    } else if (!run.crash.empty()) {
      finding = fmt::format("crashed: {}\n", run.crash);
    }
    if (!command_.junit.empty())
      cases_.push_back({file(run.tag), fmt::format("seed {}", seed(run.tag)), run.wall_time_s,
                        finding.empty() ? finding : finding + "repeat: " + repeat_command(run.tag)});
    if (finding.empty()) return;
    if (++findings_ <= kFindingsShown) show(run.tag, finding);
    if (findings_ == kFindingsShown + 1 && !command_.json) fmt::print("further findings are only counted\n");
  }

  std::string repeat_command(std::uint64_t number) const {
    std::string text =
        fmt::format("{} run {} --swarm --seed {}", program_name(), shell_word(file(number)), seed(number));
    for (const std::string& change : command_.set) text += " --set " + shell_word(change);
    return text;
  }

  void show(std::uint64_t number, const std::string& finding) {
    if (command_.json)
      return shown_.push_back(
          {{"file", file(number)}, {"seed", seed(number)}, {"finding", finding}, {"repeat", repeat_command(number)}});
    const Style style(colour_allowed(stdout));
    fmt::print("{} {} seed {}\n", style.red("✘"), file(number), seed(number));
    std::size_t begin = 0;
    for (std::size_t end; (end = finding.find('\n', begin)) != std::string::npos; begin = end + 1)
      fmt::print("    {}\n", finding.substr(begin, end - begin));
    fmt::print("    repeat: {}\n", repeat_command(number));
  }

  const SwarmCommand& command_;
  Workers workers_;
  std::uint64_t runs_ = 0;
  std::uint64_t findings_ = 0;
  Json shown_ = Json::array();   ///< for `--json`
  std::vector<TestCase> cases_;  ///< for `--junit`, in the order in which they ended
};

int execute(const SwarmCommand& command) {
  // A scenario that is refused is refused once, not once for each seed.
  for (const std::string& file : command.files) {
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
  const Command swarm = app.add("swarm", "run many seeds, each with faults drawn from the section `swarm`");
  swarm.option("FILE", command->files, "scenarios with a section `swarm`").shipped().required();
  swarm.option("--seeds", command->seeds, "seeds of each scenario (default: 100)").between(1, std::uint64_t{1} << 40);
  swarm.option("--first", command->first, "the first seed (default: 1)").between(0, std::uint64_t{1} << 62);
  swarm.jobs(command->jobs);
  swarm.time_limit(command->time_limit);
  swarm.changes("--set", command->set, "change one value, as for `run`");
  swarm.option("--junit", command->junit, "write the results to this file as JUnit XML too");
  swarm.flag("--json", command->json, "print one JSON object");
  swarm.runs([command] { return execute(*command); });
}

}  // namespace conclave
