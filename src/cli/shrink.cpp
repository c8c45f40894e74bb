// conclave shrink FILE: minimises a failing scenario and writes the result.

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/failing_scenario.hpp"
#include "cli/progress.hpp"
#include "cli/run_sources.hpp"
#include "core/json.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/failure_shrinker.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "run/given_scenario.hpp"
#include "run/output_guard.hpp"
#include "run/report.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

struct ShrinkCommand : ShrinkOptions {
  bool regression = false;
  bool json = false;
};

void print(const ShrinkCommand& command, const ShrunkScenario& small) {
  const std::size_t before = small.faults_before, faults = faults_in(small.document).size();
  nlohmann::ordered_json json{
      {"file", command.file}, {"fails", true}, {"faults_before", before}, {"faults", faults}, {"runs", small.runs}};
  json.update(failure_json(small, command.out));
  std::vector<std::string> remarks{fmt::format("faults: {} before, {} after {} runs", before, faults, small.runs)};
  if (!small.complete)
    remarks.emplace_back("a limit of time or work ended the shrinking; shrink the result to continue");
  command.json ? fmt::print("{}\n", json_line(json)) : print_failure(small, remarks, command.out);
}

int execute(const ShrinkCommand& command) {
  if (command.overrides.seed) warn_about_set_seed(command.overrides.set, "--seed");
  const InputRecord inputs;
  require_scenario(command.file);
  const Loaded loaded = load_scenario(command.file, command.overrides);
  if (!loaded.scenario) {
    fmt::print(stderr, "{}", loaded.errors);
    return kExitUsage;
  }
  check_output_of(*loaded.scenario, inputs, command.out, OutputKind::scenario, "--out");
  std::vector<std::string> checks;
  for (const auto& check : loaded.scenario->checks) checks.push_back(check.name);
  if (!command.check.empty() && std::find(checks.begin(), checks.end(), command.check) == checks.end())
    throw UserError(fmt::format("--check: {} has no check `{}`\n      = {}", command.file, command.check,
                                suggestion(command.check, checks)));
  hear_interrupts();
  Progress progress(std::chrono::seconds(1));
  const auto show = [&](std::uint64_t runs) { progress.show([&] { return fmt::format("{} runs", runs); }); };
  const ExplorationMonitor monitor{[&] { return progress.seconds(); }, show};
  const std::optional<ShrunkScenario> small =
      shrink_failure(*loaded.scenario, inputs, command, SearchControl(monitor, 0));
  progress.clear();
  if (!small && interrupt_asked) return kExitInterrupted;
  if (!small) {
    command.json ? fmt::print("{}\n", json_line({{"file", command.file}, {"fails", false}}))
                 : fmt::print("{} does not fail{}\n", command.file,
                              command.check.empty() ? "" : fmt::format(" `{}`", command.check));
    return kExitOk;
  }
  write_file(command.out, fmt::format("# Minimised by `{} shrink {}`.\n{}", program_name(), shell_word(command.file),
                                      write_yaml(command.regression ? expect_pass(small->document) : small->document)));
  print(command, *small);
  return kExitCheckFailed;
}

}  // namespace

void add_shrink(const Command& app) {
  auto command = std::make_shared<ShrinkCommand>();
  const Command shrink = app.add("shrink", "minimise a failing scenario; the result fails for the same reason");
  shrink.option("FILE", command->file, "a scenario that fails").shipped().required();
  shrink.flag("--swarm", command->overrides.swarm, "include the faults that `conclave swarm` generates for the seed");
  shrink.seed(command->overrides.seed, "use this seed instead of the scenario's");
  shrink.option("--check", command->check, "the check that must keep failing (default: the first that fails)")
      .of("NAME");
  shrink.changes("--set", command->overrides.set, "override one value, as in agents.replica.count=7");
  shrink.jobs(command->jobs);
  shrink.time_limit(command->time_limit);
  shrink.option("-o,--out,--output", command->out, "write the minimised scenario here (default: small.yaml)")
      .of("FILE");
  shrink.flag("--regression", command->regression,
              "write a scenario that `conclave test` fails until the bug is fixed");
  shrink.flag("--json", command->json, "print one JSON object");
  shrink.examples(R"(conclave shrink failing.yaml                 write small.yaml
conclave shrink FILE --swarm --seed 17       minimise a failing seed of `conclave swarm`)");
  shrink.runs([command] { return execute(*command); });
}

}  // namespace conclave
