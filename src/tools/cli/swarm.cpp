// conclave swarm FILE…: many seeds of scenarios, each with faults of its own drawn from the scenario's section `swarm`.
// Runs are done in child processes, so a crash is a finding like any other.

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_sources.hpp"
#include "tools/cli/style.hpp"
#include "tools/cli/verdict_counts.hpp"
#include "tools/regression/swarm_runs.hpp"
#include "tools/regression/test_junit.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Findings that are printed in full: after that many, they are counted.
constexpr std::uint64_t kFindingsShown = 20;

struct SwarmCommand : SwarmOptions {
  std::string junit;
  bool json = false;
  bool quiet = false;
  bool strict = false;
};

/// The failed checks and the sampled faults, or why there is no result, in whole lines. Empty if the run passed.
std::string finding_text(const RunVerdict& verdict, Duration time_limit) {
  switch (verdict.status) {
    case RunStatus::passed: return {};
    case RunStatus::failed: break;
    case RunStatus::invalid: return fmt::format("the scenario is refused:\n{}\n", verdict.reason);
    case RunStatus::timed_out: return fmt::format("takes too long: killed after {}\n", text(time_limit));
    case RunStatus::machine_fault: return verdict.reason + "\n";
    default: return fmt::format("crashed: {}\n", verdict.reason);
  }
  std::string lines;
  for (const CheckVerdict& check : verdict.failures()) lines += fmt::format("{}: {}\n", check.name, check.shown());
  for (const std::string& fault : verdict.drawn) lines += fmt::format("drawn: {}\n", fault);
  return lines;
}

class Swarm {
 public:
  explicit Swarm(const SwarmCommand& command) : command_(command) {}

  int run() {
    std::optional<Output> junit;
    if (!command_.junit.empty()) junit.emplace(command_.junit);  // now: it would be a pity to find out at the end
    run_swarm(command_, [this](const SwarmRun& run) { take(run); });
    const std::uint64_t undone = command_.seeds * command_.files.size() - runs_;
    statuses_.add(RunStatus::interrupted, undone);
    if (undone > 0)
      cases_.push_back({command_.files.front(), "interrupted", 0, counted(undone, "run") + " without a result"});
    if (junit) junit->write(junit_xml("conclave swarm", cases_)), junit->close();
    command_.json ? print_json() : print_summary();
    if (interrupt_asked) return kExitInterrupted;
    return findings_ == 0 ? kExitOk : kExitCheckFailed;
  }

 private:
  SeededScenario seeded(const std::string& file) const { return {file, command_.set, true}; }

  void print_json() const {
    Json all{{"passed", runs_ - findings_},
             {"failed", findings_},
             {"without_result", statuses_.without_result()},
             {"interrupted", interrupt_asked.load()},
             {"idle_sampled_faults", idle_faults_},
             {"findings", shown_}};
    for (const std::string& file : std::set(command_.files.begin(), command_.files.end()))
      add_counts_json(counts_.contains(file) ? counts_.at(file) : VerdictTally(), seeded(file), all);
    all["usual_warnings"] = Json::array();  // scripts find three kinds under this key
    for (const Json& warning : std::exchange(all["warnings"], Json::array())) {
      const auto kind = warning.at("kind").get<std::string>();
      const bool usual = kind == kIdleBehaviour || kind == kIdleLinkFault || kind == "incomplete_work";
      all[usual ? "usual_warnings" : "warnings"].push_back(warning);
    }
    fmt::print("{}\n", json_line(all));
  }

  void print_summary() const {
    std::uint64_t missed = 0, warned = 0;
    for (const auto& [file, counts] : counts_) {
      if (!command_.quiet) fmt::print("{}", counts_text(counts, "", file));
      missed += counts.with_missed_expectations;
      warned += counts.with_warnings;
    }
    fmt::print("{} passed, {} failed{}", runs_ - findings_, findings_, interrupt_asked ? ", interrupted" : "");
    if (statuses_.without_result() > 0) fmt::print("; {}", statuses_.without_result_text());
    if (missed > 0) fmt::print("; {} missed an expectation", missed);
    if (warned > 0) fmt::print("; {} with warnings", warned);
    if (idle_faults_ > 0) fmt::print("; {} never triggered", counted(idle_faults_, "sampled fault"));
    fmt::print("\n");
  }

  void count(const SwarmRun& run) {
    runs_++;
    idle_faults_ += run.verdict.idle_drawn;
    statuses_.add(run.verdict.status);
    counts_[run.file].add(run.verdict, {.seed = run.seed});
  }

  TestCase test_case(const SwarmRun& run, const std::string& finding) const {
    TestCase test{run.file, fmt::format("seed {}", run.seed), run.wall_time_s,
                  finding.empty() ? finding : finding + "reproduce: " + seeded(run.file).command(run.seed)};
    for (const RunAdvisory& advisory : run.verdict.advisories)
      if (advisory.level == AdvisoryLevel::warning) test.warnings.push_back(advisory.text);
    return test;
  }

  void take(const SwarmRun& run) {
    count(run);
    const std::string finding = finding_text(run.verdict, command_.time_limit);
    if (!command_.junit.empty()) cases_.push_back(test_case(run, finding));
    if (finding.empty()) return;
    if (++findings_ <= kFindingsShown) command_.json ? list(run, finding) : show(run, finding);
    if (findings_ == kFindingsShown + 1 && !command_.json) fmt::print("further findings are only counted\n");
  }

  void list(const SwarmRun& run, const std::string& finding) {
    shown_.push_back({{"file", run.file},
                      {"seed", run.seed},
                      {"finding", finding},
                      {"status", name_of(run.verdict.status)},
                      {"checks", checks_json(run.verdict.failures())},
                      {"repeat", seeded(run.file).command(run.seed)}});
  }

  void show(const SwarmRun& run, const std::string& finding) const {
    const Style style(colour_allowed(stdout));
    fmt::print("{} {} seed {}\n", style.red("✘"), run.file, run.seed);
    std::size_t begin = 0;
    for (std::size_t end; (end = finding.find('\n', begin)) != std::string::npos; begin = end + 1)
      fmt::print("    {}\n", finding.substr(begin, end - begin));
    fmt::print("    reproduce: {}\n", seeded(run.file).command(run.seed));
  }

  const SwarmCommand& command_;
  std::uint64_t idle_faults_ = 0;  ///< the sampled faults that never triggered
  std::uint64_t runs_ = 0;
  std::uint64_t findings_ = 0;  ///< runs that ended, and did not pass
  StatusCounts statuses_;
  Json shown_ = Json::array();   ///< for `--json`
  std::vector<TestCase> cases_;  ///< for `--junit`, in the order in which they ended
  std::map<std::string, VerdictTally> counts_;  ///< by file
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
  swarm.flag("--strict", command->strict, "fail on any warning that `expect` does not state");
  swarm.flag("-q,--quiet", command->quiet, "print only the failures and the last line");
  swarm.flag("--json", command->json, "print one JSON object");
  swarm.examples(R"(conclave swarm scenarios/gallery/random_faults.yaml --seeds 1000  look for crashes and violations
conclave shrink FILE --swarm --seed 17                            minimise the faults of a failing seed)");
  swarm.runs([command] {
    if (command->strict) command->set.emplace_back("strict=true");
    return execute(*command);
  });
}

}  // namespace conclave
