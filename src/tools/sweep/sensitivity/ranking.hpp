// Ranks the settings of a sweep with the key `sensitivity`. Its first point is the unchanged scenario, and the others
// change one setting each. The seeds of the first point select the leading settings. Only other seeds measure their
// effects, because the largest of many noisy effects is too large on the seeds that selected it.
//
// A ranked percentile is pooled if it has enough units, while the tests use each run's own. An effect is confirmed if
// it exceeds 1% on fresh seeds, and a paired t-test finds it at a level of 5% for all these changes together. A
// randomisation test takes its place if some seeds are unaffected. For `completed`, the 1% refers to the failed work.
// Another metric counts as worse from 5% on.
//
// Without `--time-limit`, each run may take 5 s plus 30 times as long as the unchanged one. `--figure` takes the name
// of a main figure, its path, or the label that the output prints.
//
// In the JSON, `figure` and `marks` at the top are those of the unchanged scenario. The `settings` have the printed
// order, `shown` is a value as printed, and `change` is relative.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/sensitivity/settings.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

inline constexpr std::size_t kLeadingSettingsMax = 10;

/// Validates the section, and adds it to the sweep's presentation.
void present_sensitivity(const SensitivitySection& section, Location at, Sweep& sweep, Diagnostics& diagnostics);

/// What the runs so far suggest for further runs. Settings are given by their paths.
struct SettingSelection {
  std::vector<std::string> leading;         ///< the leading settings on the first seeds, which get fresh seeds
  std::vector<std::string> without_effect;  ///< the settings without an effect on the seeds that they have had
  /// A fresh seed on which the unchanged scenario is at least twice as bad as on all first ones. It shows a rare event,
  /// in which other settings may matter.
  std::optional<std::uint64_t> unusual_seed;
  bool has_rare_effect = false;  ///< a change has affected too few of the fresh seeds to be tested
};

/// Requires a sweep with `sensitivity`.
SettingSelection select_settings(const Store& store, const SweepPlan& plan);

/// The object that docs/reference/sweep-rules.md describes; null if the sweep has no `sensitivity`.
nlohmann::ordered_json ranking_json(const Store& store, const SweepPlan& plan);

}  // namespace conclave
