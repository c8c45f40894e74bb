// What changes between the points of a sweep although no parameter says so: derived options, and shared hosts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/sweep/design/where.hpp"
#include "tools/sweep/settings/hold_advice.hpp"
#include "tools/sweep/settings/point_settings.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

class SettingDifferences {
 public:
  /// The numbers of the points must ascend.
  void add(std::size_t number, const PointSettings& point);

  /// The line that names the derived settings that differ, or an empty text. Points are compared only if their groups
  /// of the same name run the same protocol, because a client's timers are meant to follow its servers' protocol.
  std::string derived_note(const SweepPlan& plan) const;
  /// The line that says that the larger points share hosts, or an empty text.
  std::string hosts_note() const;

 private:
  /// The values of one setting at the points that do not state it.
  struct Spread {
    std::set<std::string> values;
    bool is_derived = false;  ///< At least one point has derived its value.
    bool can_apply = false;   ///< It is no limit that is unreachable at all points.
  };
  using SpreadByPath = std::map<std::string, Spread>;
  using ProtocolByGroup = std::map<std::string, std::string>;

  /// The values of each derived setting that differs, by its path.
  std::map<std::string, std::set<std::string>> differing() const;

  std::map<ProtocolByGroup, SpreadByPath> systems_;
  HoldAdvice advice_;
  std::set<std::uint32_t> agent_counts_;
  std::uint32_t agents_per_host_max_ = 0;
  std::size_t points_ = 0;
  std::size_t points_with_shared_hosts_ = 0;
};

/// The notes about the selected points of a stored sweep. A sweep that ranks settings has none.
std::vector<std::string> setting_notes(const Store& store, const SweepPlan& plan, const Where& where);

}  // namespace conclave
