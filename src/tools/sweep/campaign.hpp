// A sweep file together with its scenario and their input files, all read once and validated.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/scenario_text.hpp"
#include "tools/sweep/design/design.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/statistics/pooled_percentile.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

struct Campaign {
  /// Keeps the content of every input, so that later loads do not see edits.
  std::unique_ptr<InputRecord> inputs = std::make_unique<InputRecord>();
  Sweep sweep;
  std::map<std::string, ScenarioText> scenarios;  ///< keyed by SweepPlan::scenario_of()
  Value document;                                 ///< the first scenario with its includes
  SweepPlan plan;
  std::set<std::filesystem::path> identity_files;   ///< the inputs that `plan.provenance.content` covers
  std::string file_hashes;                          ///< their names and hashes, see file_hashes_of()
  std::map<std::string, std::string> option_files;  ///< hashes by option_file_key()
  std::string declared_inputs;                      ///< names and hashes of the sweep's `inputs`
  std::set<std::string> python_hashes;              ///< the Scenario::python_hash of each point
  Diagnostics metric_errors;                        ///< these errors prevent runs, but not the reading of stored ones

  std::uint64_t seed(std::size_t point, std::uint32_t repetition) const { return plan.first_seed(point) + repetition; }
  /// The scenario of one run.
  Loaded load(std::size_t point, std::uint32_t repetition) const;
  /// The document of a valid point as the user states it, and with `with_held` also with the overrides of `hold`.
  Value stated(std::size_t point, bool with_held = false) const;
  /// The value of the stop rule's metric; nothing if there is no rule, or the run does not have the metric.
  std::optional<RunValue> stop_value(const RunRecord& run) const;
};

/// Identifies the file that the text of an option may name. Scenarios in different folders can use the same text.
std::string option_file_key(const Scenario& scenario, const std::string& text);

struct LoadedCampaign {
  std::optional<Campaign> campaign;
  std::string messages;  ///< lines for the user: warnings, or errors if there is no campaign
};

/// What a command does with a sweep.
enum class SweepUse : std::uint8_t { read, run };

/// Loads the sweep, and its scenario at enough points to find every invalid path and every input file.
LoadedCampaign load_campaign(const std::filesystem::path& file, SweepUse use = SweepUse::read);

/// Loads the scenario at each selected point. Returns the errors, if any.
std::string errors_of_points(const Campaign& campaign, const Where& where);

/// How a stored plan differs from the campaign's, for example "other points"; empty if it does not. The program and the
/// number of repetitions are not compared, and a seed that is not stated has the default of the stored plan's revision.
std::string plan_difference(const Campaign& campaign, const SweepPlan& stored);

}  // namespace conclave
