// Run folders for commands that accept either a folder or a scenario.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "core/time.hpp"
#include "run/cause_tester.hpp"
#include "scenario/load.hpp"

namespace conclave {

struct RunSource {
  std::filesystem::path path;  ///< a run folder or a scenario
  Overrides overrides;

  bool is_folder() const;
};

/// The folder of each source. Scenarios run in parallel, with a trace, into subfolders of `scratch`. Throws UserError.
/// With a budget, the causes of their failures are tested.
std::vector<std::filesystem::path> recorded_runs(const std::vector<RunSource>& sources,
                                                 const std::filesystem::path& scratch, Duration time_limit,
                                                 const std::optional<CauseBudget>& causes = std::nullopt);

}  // namespace conclave
