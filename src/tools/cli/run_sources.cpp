#include "tools/cli/run_sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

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

void FolderCodeOption::declare(const Command& command) {
  command
      .option("--folder-code", given_,
              "the run of a folder without a trace is repeated, which executes its code, such as Python files. `ask`: "
              "unless your own run wrote the folder, name the files and, at a terminal, ask first; `allow`: do not "
              "ask; `forbid`: never execute them (default: CONCLAVE_FOLDER_CODE, or `ask`)")
      .one_of({"ask", "allow", "forbid"});
}

FolderCode FolderCodeOption::policy(bool has_folder) const {
  if (!has_folder && !given_.empty())
    fmt::print(stderr, "conclave: warning: --folder-code has no effect, because no run folder is named\n");

  const char* variable = std::getenv("CONCLAVE_FOLDER_CODE");
  const std::string chosen = given_.empty() && variable ? variable : given_;
  if (chosen == "allow") return FolderCode::allow;
  if (chosen == "forbid") return FolderCode::forbid;
  if (chosen == "ask" || chosen.empty()) return FolderCode::ask;
  throw UserError(fmt::format("CONCLAVE_FOLDER_CODE is `{}`\n      = expected `ask`, `allow` or `forbid`", chosen));
}

void RunSourceOptions::declare(const Command& command) {
  command.changes("--set", set, "override one value in each scenario, as in agents.replica.count=7");
  command.changes("--set-b", set_second, "override one value in the second scenario only");
  command.seed(seed, "use this seed instead of each scenario's");
  command.time_limit(time_limit);
  folder_code.declare(command);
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

  const FolderCode code = folder_code.policy(std::ranges::any_of(all, &RunSource::is_folder));
  for (RunSource& source : all) source.code = code;
  return all;
}

}  // namespace conclave
