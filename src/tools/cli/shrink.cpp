// conclave shrink FILE: minimises a failing scenario and writes the result.

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/failing_scenario.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/run_sources.hpp"
#include "tools/cli/verdict_counts.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"
#include "tools/explorer/shrinking/failure_shrinker.hpp"

namespace conclave {

namespace {

struct ShrinkCommand : ShrinkOptions {
  bool regression = false;
  bool json = false;
  bool has_default_name = false;
};

/// Does nothing if the user has named the output.
void choose_shrunk_name(ShrinkCommand& command) {
  const auto is_available = [&](const auto& name) { return is_free_or_sealed(name, origin_of(command.file)); };
  if (command.has_default_name) command.out = first_available_name(ShrinkOptions().out, is_available);
}

void print(const ShrinkCommand& command, const ShrunkScenario& small) {
  const std::size_t before = small.faults_before, faults = faults_in(small.document).size();
  nlohmann::ordered_json json{
      {"file", command.file}, {"fails", true}, {"faults_before", before}, {"faults", faults}, {"runs", small.runs}};
  json.update(failure_json(small, command.out));

  std::vector<std::string> remarks{fmt::format("faults: {} before, {} after {} runs", before, faults, small.runs)};
  if (!small.complete)
    remarks.emplace_back("a limit of time or work ended the shrinking; shrink the result to continue");
  if (small.bisected) {
    json["bisected"] = true;
    remarks.emplace_back("a fault with many agents was reduced by bisection, and not tried without each one of them");
  }
  if (!small.repeats) remarks.emplace_back(kNotDeterministic);

  if (command.json) {
    fmt::print("{}\n", json_line(json));
  } else {
    print_failure(small, remarks, command.out);
  }
}

/// The scenario has passed, or has failed only other checks than the wanted one.
void print_nothing_to_shrink(const ShrinkCommand& command, const RunVerdict& verdict) {
  VerdictTally tally;
  tally.add(verdict, {.seed = verdict.seed});
  if (command.json) {
    nlohmann::ordered_json json{{"file", command.file}, {"fails", false}};
    add_counts_json(tally, {command.file, command.overrides.set, command.overrides.swarm}, json);
    return fmt::print("{}\n", json_line(json));
  }
  fmt::print("{}{} does not fail{}\n", counts_text(tally, ""), command.file,
             command.check.empty() ? "" : fmt::format(" `{}`", command.check));
}

/// A scenario whose run has no result is not known to pass.
[[noreturn]] void reject_missing_result(const ShrinkCommand& command, const RunVerdict& verdict) {
  const std::string problem = fmt::format("the run of {} has no result ({})", command.file, name_of(verdict.status));
  if (verdict.status == RunStatus::timed_out)
    throw UserError(fmt::format(
        "{}: it took longer than {}\n      = raise --time-limit, or shorten the run with --set stop_at=TIME", problem,
        rounded(command.time_limit)));
  if (verdict.status == RunStatus::invalid || verdict.status == RunStatus::machine_fault)
    throw UserError(fmt::format("{}:\n{}", problem, verdict.reason));
  throw std::runtime_error(fmt::format("{}: {}", problem, verdict.reason));
}

int execute(ShrinkCommand& command) {
  if (command.overrides.seed) warn_about_set_seed(command.overrides.set, "--seed");
  const InputRecord inputs;
  require_scenario(command.file);
  const Loaded loaded = load_scenario(command.file, command.overrides);
  if (!loaded.scenario) {
    fmt::print(stderr, "{}", loaded.errors);
    return kExitUsage;
  }

  choose_shrunk_name(command);
  check_output_of(*loaded.scenario, inputs, command.out, OutputKind::scenario, "--out");
  std::vector<std::string> checks;
  for (const auto& check : loaded.scenario->checks) checks.push_back(check.name);
  if (!command.check.empty() && std::find(checks.begin(), checks.end(), command.check) == checks.end())
    throw UserError(fmt::format("--check: {} has no check `{}`\n      = {}", command.file, command.check,
                                suggestion(command.check, checks)));
  prepare_output(command.out);

  hear_interrupts();
  Progress progress(std::chrono::seconds(1));
  const auto show = [&](std::uint64_t runs) { progress.show([&] { return fmt::format("{} runs", runs); }); };
  const ExplorationMonitor monitor{[&] { return progress.seconds(); }, show};
  const auto [original, small] = shrink_failure(*loaded.scenario, inputs, command, SearchControl(monitor, 0));
  progress.clear();

  if (!small && interrupt_asked) return kExitInterrupted;
  if (!original.has_result()) reject_missing_result(command, original);
  if (!small) {
    print_nothing_to_shrink(command, original);
    return kExitOk;
  }

  choose_shrunk_name(command);  // again, because the file may have been edited meanwhile
  if (command.has_default_name) note_other_name(ShrinkOptions().out, command.out);
  write_counterexample(command.out,
                       fmt::format("Minimised by `{} shrink {}`.", program_name(), shell_word(command.file)),
                       command.regression ? expect_pass(small->document) : small->document);
  if (command.has_default_name) seal_file(command.out, origin_of(command.file));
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
  shrink.runs([command, shrink] {
    command->has_default_name = !shrink.has("--out");
    return execute(*command);
  });
}

}  // namespace conclave
