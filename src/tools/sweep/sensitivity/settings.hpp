// The settings of a scenario that `sweep sensitivity` varies, and the key of a sweep file that describes them.
//
// They are the platform's latencies, bandwidths and speed, the processing costs, each group's size, disk, access link,
// load and payload, and the options of its stack. The options of each fault are varied too, and a stated `probability`,
// `count` or `lasts`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/params.hpp"
#include "simulator/scenario/scenario_text.hpp"

namespace conclave {

struct VariedSetting {
  std::string path;
  std::string value;
  std::string origin = "stated";
  std::optional<std::string> skipped{};
  std::vector<std::string> other_values{};  ///< These become the points of the sweep, so they have no key.
  static const ParamTable& params();
};

struct SensitivitySection {
  std::string metric;
  std::vector<std::string> higher_is_better;
  std::vector<VariedSetting> settings;
  static const ParamTable& params();
};

/// One place in the three forms of a scenario. Each pointer is borrowed, and null if that form lacks the place.
struct SettingForms {
  const Value* written;  ///< with the includes and overrides
  const Value* loaded;   ///< with the defaults
  const Value* derived;  ///< with the options that the engine derives
};

SettingForms forms_below(const SettingForms& forms, std::string_view key);

/// The settings of the platform, the processing costs, the groups' sizes, the load, and the options of all stacks and
/// faults, without those whose condition does not hold. Takes whole scenarios.
std::vector<VariedSetting> list_settings(const SettingForms& scenario, double factor);
/// Lists the settings without other values, and adds what else describes a run, such as its network, stacks and whole
/// workloads.
std::vector<VariedSetting> list_settings(const SettingForms& scenario);

/// Moves each other value towards the setting's own until the scenario accepts it. The loader decides that, because it
/// knows both the declared ranges and the conflicts between options.
void confine_to_range(VariedSetting& setting, const ScenarioText& scenario, const Overrides& overrides);

}  // namespace conclave
