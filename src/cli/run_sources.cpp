#include "cli/run_sources.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/user_error.hpp"

namespace conclave {

void warn_about_set_seed(const std::vector<std::string>& set, std::string_view option) {
  for (const std::string& change : set)
    if (change.starts_with("seed="))
      fmt::print(stderr, "conclave: warning: {} has no effect, because {} determines the seed\n", change, option);
}

void CauseRunsOption::declare(const Command& command) {
  constexpr std::uint64_t kRunsMax = 10'000;
  command
      .option("--cause-runs", runs_,
              fmt::format("repeat a failed run up to N times to test which faults it needs; 0 for no test (default: "
                          "up to {})",
                          CauseBudget().runs))
      .between(0, kRunsMax);
}

void RunSourceOptions::declare(const Command& command) {
  command.changes("--set", set, "override one value in each scenario, as in agents.replica.count=7");
  command.changes("--set-b", set_second, "override one value in the second scenario only");
  command.seed(seed, "use this seed instead of each scenario's");
  command.time_limit(time_limit);
}

std::vector<RunSource> RunSourceOptions::sources() const {
  if (seed) warn_about_set_seed(set, "--seed");
  if (seed) warn_about_set_seed(set_second, "--seed");
  std::vector<RunSource> all{{first, {.set = set, .seed = seed}}};
  if (!second.empty()) {
    all.push_back({second, all.front().overrides});
    all.back().overrides.set.insert(all.back().overrides.set.end(), set_second.begin(), set_second.end());
  }
  const auto refuse = [](std::string_view option, const RunSource& source) {
    throw UserError(fmt::format("{} cannot change {}, which is a finished run\n      = to run it again, name {}",
                                option, source.path.string(), (source.path / "scenario.yaml").string()));
  };
  if (!set_second.empty() && second.empty()) throw UserError("--set-b needs a second scenario to compare with");
  if (!set_second.empty() && all.back().is_folder()) refuse("--set-b", all.back());
  if (std::all_of(all.begin(), all.end(), [](const RunSource& source) { return source.is_folder(); })) {
    if (!set.empty()) refuse("--set", all.front());
    if (seed) refuse("--seed", all.front());
  }
  return all;
}

}  // namespace conclave
