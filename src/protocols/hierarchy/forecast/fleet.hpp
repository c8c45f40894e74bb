// A rated organisation, with the sums and indices by which a forecast avoids a visit to all its workers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class Fleet {
 public:
  /// Requires nodes that have been rated (root/role_rules.hpp), and that each follow their managers.
  explicit Fleet(std::vector<OrgNode> nodes);

  const std::vector<OrgNode>& nodes() const { return nodes_; }
  std::size_t workers() const { return by_power_.size(); }
  /// The operations per second of all cores that take this kind of task. kNoSkill stands for those of all workers.
  double speed_at(std::uint32_t kind) const;
  /// The speed of the fastest core.
  double top_speed() const;
  /// The longest time for which managers that need `handling` for an input hold a result in their bundles.
  Duration longest_hold(Duration handling) const;

  /// Returns the organisation of these workers, the `strongest` ones, the fastest one, and all their managers. A job of
  /// that many tasks therefore has the same lower bound there as in the whole. Other agents are ignored.
  std::vector<OrgNode> part_with(const std::set<AgentId>& workers, std::size_t strongest) const;

 private:
  std::vector<OrgNode> nodes_;
  std::map<AgentId, std::uint32_t> positions_;
  /// The positions of the workers, from the highest product of speed and cores to the lowest.
  std::vector<std::uint32_t> by_power_;
  /// The position of the worker with the fastest core, or 0 if there is no worker.
  std::uint32_t fastest_ = 0;
  std::map<std::uint32_t, double> speeds_;
  /// That hold is proportional to the handling, and this is its length for one nanosecond.
  Duration unit_hold_{};
};

}  // namespace conclave
