// The key `host_speed` of a group: the speed of its hosts, where that differs from the platform's.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/options/random_duration.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

/// A distribution of speeds, with the keys of a random delay (core/options/delay_distribution.hpp) and a minimum.
struct SpeedDistribution {
  DurationLaw distribution = DurationLaw::uniform;
  ComputeSpeed mean{0};
  std::optional<Factor> shape;
  std::optional<Factor> alpha;
  std::optional<ComputeSpeed> deviation;
  std::optional<ComputeSpeed> least;
  std::optional<ComputeSpeed> cap;
  static const ParamTable& params();
};

struct HostSpeedSetting {
  /// It has one speed for each agent if `is_list` or `sampled`, and otherwise a single one.
  std::vector<ComputeSpeed> speeds;
  bool is_list = false;
  std::optional<SpeedDistribution> sampled{};  ///< complete_host_speed() fills `speeds` from it

  ComputeSpeed of_rank(std::size_t rank) const { return speeds.at(is_list || sampled ? rank : 0); }
};

template <>
struct ParamType<std::shared_ptr<const HostSpeedSetting>> {
  static std::string name() { return "speed, list, or distribution"; }
  static std::string schema();
  static std::optional<std::shared_ptr<const HostSpeedSetting>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const HostSpeedSetting>& setting);
};

template <>
struct SectionOf<std::shared_ptr<const HostSpeedSetting>> : SectionOf<SpeedDistribution> {};

/// Reports a `host_speed` on a SimGrid platform file, and a list of the wrong length. `entry` is the group as written.
/// Requires the platform.
void check_host_speed(const GroupSection& group, const Value& entry, Draft& draft);

/// Samples the speeds of a distribution. Each depends only on the seed, the group's name and the agent's rank.
void complete_host_speed(GroupSection& group, std::uint64_t seed);

/// Writes the speeds that were sampled for the scenario into the document that it was loaded from. The document then
/// has the same ones with any seed.
void pin_host_speeds(Value& document, const Scenario& scenario);

}  // namespace conclave
