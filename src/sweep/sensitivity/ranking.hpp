// Ranks the settings of a sweep with the key `sensitivity`. Its first point is the unchanged scenario, and the others
// change one setting each. The seeds of the first point select the leading settings. Only other seeds measure their
// effects, because the largest of many noisy effects is too large on the seeds that selected it.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sweep/sensitivity/settings.hpp"
#include "sweep/storage/store.hpp"

namespace conclave {

inline constexpr std::size_t kLeadingSettingsMax = 10;

/// Validates the section, and adds it to the sweep's presentation.
void present_sensitivity(const SensitivitySection& section, Location at, Sweep& sweep, Diagnostics& diagnostics);

/// The paths of the settings that deserve fresh seeds. Requires a sweep with `sensitivity`.
std::vector<std::string> leading_settings(const Store& store, const SweepPlan& plan);

/// The object that docs/reference/sweep-rules.md describes; null if the sweep has no `sensitivity`.
nlohmann::ordered_json ranking_json(const Store& store, const SweepPlan& plan);

}  // namespace conclave
