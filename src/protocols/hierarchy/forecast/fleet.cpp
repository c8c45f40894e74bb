#include "protocols/hierarchy/forecast/fleet.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

Fleet::Fleet(std::vector<OrgNode> nodes) : nodes_(std::move(nodes)) {
  CONCLAVE_ASSERT(!nodes_.empty());
  const auto power_at = [this](std::uint32_t position) {
    return static_cast<double>(nodes_[position].speed) * nodes_[position].cores;
  };

  for (std::uint32_t position = 0; position < nodes_.size(); position++) {
    const OrgNode& node = nodes_[position];
    if (node.skills == 0) continue;
    if (by_power_.empty() || node.speed > nodes_[fastest_].speed) fastest_ = position;
    positions_[node.holder] = position;
    by_power_.push_back(position);

    speeds_[kNoSkill] += power_at(position);
    const Workforce::Kind worker{0, node.skills, node.speed, node.paces};
    for (std::uint32_t skills = node.skills; skills != 0; skills &= skills - 1) {
      const auto kind = static_cast<std::uint32_t>(std::countr_zero(skills));
      speeds_[kind] += static_cast<double>(worker.speed_at(kind)) * node.cores;
    }
  }
  std::ranges::stable_sort(by_power_, std::greater<>(), power_at);
  unit_hold_ = conclave::longest_hold(nodes_, {.handling = Duration(1), .bundles = true});
}

Duration Fleet::longest_hold(Duration handling) const {
  return repeated(handling, static_cast<std::uint64_t>(unit_hold_.count()));
}

double Fleet::speed_at(std::uint32_t kind) const {
  const auto known = speeds_.find(kind);
  return known == speeds_.end() ? 0 : known->second;
}

double Fleet::top_speed() const {
  return std::max(1.0, static_cast<double>(nodes_[fastest_].speed));
}

std::vector<OrgNode> Fleet::part_with(const std::set<AgentId>& workers, std::size_t strongest) const {
  // It maps each chosen position to its position in the part, which is known once all are chosen.
  std::map<std::uint32_t, std::uint32_t> chosen;
  const auto choose = [&](std::uint32_t position) {
    while (chosen.try_emplace(position).second) position = nodes_[position].parent;
  };
  choose(fastest_);
  for (std::size_t i = 0; i < std::min(strongest, by_power_.size()); i++) choose(by_power_[i]);
  for (const AgentId worker : workers)
    if (const auto known = positions_.find(worker); known != positions_.end()) choose(known->second);

  std::vector<OrgNode> part;
  for (auto& [position, in_part] : chosen) {
    in_part = static_cast<std::uint32_t>(part.size());
    part.push_back(nodes_[position]);
    part.back().parent = chosen.at(nodes_[position].parent);
  }
  return part;
}

}  // namespace conclave
