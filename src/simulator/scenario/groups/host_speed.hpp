// The key `host_speed` of a group: the speed of its hosts, where that differs from the platform's.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

struct HostSpeedSetting {
  std::vector<ComputeSpeed> speeds;  ///< It has one speed for each agent if `is_list`, and otherwise a single one.
  bool is_list = false;

  ComputeSpeed of_rank(std::size_t rank) const { return speeds.at(is_list ? rank : 0); }
};

template <>
struct ParamType<std::shared_ptr<const HostSpeedSetting>> {
  static std::string name() { return "speed, or a list"; }
  static std::string schema();
  static std::optional<std::shared_ptr<const HostSpeedSetting>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const HostSpeedSetting>& setting);
};

/// Reports a `host_speed` on a SimGrid platform file, and a list of the wrong length. `entry` is the group as written.
/// Requires the platform.
void check_host_speed(const GroupSection& group, const Value& entry, Draft& draft);

}  // namespace conclave
