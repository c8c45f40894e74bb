// The arguments that `diff` and `report` share: one or two runs, each a folder or a scenario.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/trials/recorded_runs.hpp"
#include "tools/cli/command.hpp"

namespace conclave {

/// Warns if an override sets the seed, which `option` determines instead.
void warn_about_set_seed(const std::vector<std::string>& set, std::string_view option);

/// `--cause-runs`, which `run` and `report` share.
class CauseRunsOption {
 public:
  void declare(const Command& command);
  bool given() const { return runs_ != kNotGiven; }
  CauseBudget budget(const CauseBudget& by_default) const { return given() ? CauseBudget::of_runs(runs_) : by_default; }

 private:
  static constexpr std::uint64_t kNotGiven = ~std::uint64_t{0};
  std::uint64_t runs_ = kNotGiven;
};

/// `--folder-code`, which the commands that repeat a folder's run share.
class FolderCodeOption {
 public:
  void declare(const Command& command);
  /// Returns the policy of the flag, or else of the environment. Warns if there is a flag but no folder. Throws
  /// UserError.
  FolderCode policy(bool has_folder) const;

 private:
  std::string given_;
};

struct RunSourceOptions {
  std::string first;
  std::string second;  ///< may be empty
  std::vector<std::string> set;
  std::vector<std::string> set_second;
  std::optional<std::uint64_t> seed;
  Duration time_limit = std::chrono::minutes(10);
  FolderCodeOption folder_code;

  /// Declares --set, --set-b, --seed, --time-limit and --folder-code.
  void declare(const Command& command);
  /// Throws UserError for an option that applies to none of the sources.
  std::vector<RunSource> sources() const;
};

}  // namespace conclave
