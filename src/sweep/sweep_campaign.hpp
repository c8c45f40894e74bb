// A sweep file together with its scenario, checked: what `plan` and `run` work on.
#pragma once

#include <optional>
#include <string>

#include "scenario/scenario_text.hpp"
#include "sweep/design.hpp"
#include "sweep/store.hpp"

namespace conclave {

struct Campaign {
  Sweep sweep;
  ScenarioText scenario;
  SweepPlan plan;

  /// What `--set` would say for a point.
  std::vector<std::string> settings(const Point& point) const;
  std::uint64_t seed(std::uint32_t repetition) const { return plan.provenance.first_seed + repetition; }
  /// What the stop rule goes by; nothing if there is none, or the run does not have it.
  std::optional<double> stop_value(const RunRecord& run) const;
  /// The command that runs one run alone.
  std::string repeat_command(const Point& point, std::uint64_t seed) const;
};

/// Loads the sweep, and its scenario at one point of each kind: a path that leads nowhere is found before anything
/// runs. Nothing after printing what is wrong.
std::optional<Campaign> load_campaign(const std::string& file);

/// A sweep of very many runs must be confirmed by their number: a grid grows faster than one thinks. False after
/// printing so.
bool is_confirmed(const Sweep& sweep, std::uint64_t confirmed);

}  // namespace conclave
