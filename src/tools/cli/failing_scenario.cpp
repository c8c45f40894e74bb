#include "tools/cli/failing_scenario.hpp"

#include <fmt/format.h>

#include <tuple>

#include "core/text/join_text.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/cli/style.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"

namespace conclave {

namespace {

std::string robustness_text(const Robustness& held) {
  std::vector<std::string> fails, passes, untried, parts;
  for (const auto& [failed, both, one] :
       {std::tuple(held.other_seeds, "2 other seeds", "another seed"),
        std::tuple(held.other_latencies, "1% more and less latency", "1% more or less latency")}) {
    if (!failed) {
      untried.emplace_back(one);
    } else if (*failed) {
      fails.emplace_back(both);
    } else {
      passes.emplace_back(one);
    }
  }

  if (!fails.empty()) parts.push_back("also fails with " + join_text(fails, ", and with "));
  if (!passes.empty()) parts.push_back("can pass with " + join_text(passes, ", and with "));
  if (!untried.empty()) parts.push_back("not tried with " + join_text(untried, ", or with "));
  return join_text(parts, "; ");
}

}  // namespace

nlohmann::ordered_json failure_json(const FailingScenario& failing, const std::string& out) {
  const auto held = [](std::optional<bool> failed) { return failed ? nlohmann::ordered_json(*failed) : nullptr; };
  std::vector<std::string> causes;
  causes.reserve(failing.causes.size());
  for (const FaultStory& story : failing.causes) causes.push_back(join_text(story, " "));

  const auto [seeds, latencies] = failing.held;
  return {{"check", failing.check},
          {"detail", failing.detail},
          {"shrunk", failing.complete},
          {"repeats", failing.repeats},
          {"without_result", failing.trials.without_result()},
          {"causes", causes},
          {"explanation", failing.causes},
          {"held", {{"other_seeds", held(seeds)}, {"other_latencies", held(latencies)}}},
          {"scenario", out},
          {"repeat", fmt::format("{} run {}", program_name(), shell_word(out))}};
}

void print_failure(const FailingScenario& failing, const std::vector<std::string>& remarks, const std::string& out) {
  fmt::print("{} {}: {}\n", Style(colour_allowed(stdout)).red("✘"), failing.check,
             CheckVerdict{failing.check, failing.detail}.text());

  const FaultList faults = faults_in(failing.document);
  for (std::size_t i = 0; i < faults.size(); i++) {
    fmt::print("    {}\n", flow_text(faults[i]));
    if (i < failing.causes.size()) fmt::print("      {}\n", join_text(failing.causes[i], "\n      "));
  }
  if (!faults.empty() && failing.causes.empty()) fmt::print("    {}\n", kNotExplained);

  if (failing.trials.without_result() > 0)
    fmt::print("    smaller candidates: {}\n", failing.trials.without_result_text());
  for (const std::string& remark : remarks) fmt::print("    {}\n", remark);
  fmt::print("    {}\n    reproduce: {} run {}\n", robustness_text(failing.held), program_name(), shell_word(out));
}

}  // namespace conclave
