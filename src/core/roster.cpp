#include "core/roster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>

#include "core/hash.hpp"

namespace conclave {

AgentRange Roster::add(std::string name, std::uint32_t count, std::string protocol) {
  const AgentRange agents{agent(size()), count};
  groups_.push_back({std::move(name), agents, std::move(protocol)});
  faulty_.resize(faulty_.size() + count, FaultClass::none);
  std::size_t listed = groups_.size() - 1;
  if (2 * groups_.size() > by_name_.size()) {
    by_name_.assign(std::bit_ceil(4 * groups_.size()), 0);
    listed = 0;
  }
  for (; listed < groups_.size(); listed++)
    if (std::uint32_t& slot = by_name_[slot_of(groups_[listed].name)]; slot == 0)
      slot = static_cast<std::uint32_t>(listed + 1);
  return agents;
}

std::size_t Roster::slot_of(std::string_view name) const {
  const std::size_t mask = by_name_.size() - 1;
  std::size_t slot = hash64(name, 0) & mask;
  while (by_name_[slot] != 0 && groups_[by_name_[slot] - 1].name != name) slot = (slot + 1) & mask;
  return slot;
}

Roster Roster::part(std::span<const std::size_t> positions) const {
  Roster view;
  view.whole_ = &whole();
  for (const std::size_t position : positions) view.groups_.push_back(groups_.at(position));
  view.overlays_ = overlays_;
  view.geography_ = geography_;
  return view;
}

void Roster::mark_faulty(AgentId id) {
  mark(id, FaultClass::byzantine);
}

void Roster::mark(AgentId id, FaultClass fault) {
  faulty_.at(index(id)) = std::max(faulty_.at(index(id)), fault);
  if (fault == FaultClass::byzantine) standings_.plan(id, Standing::byzantine, kStartOfRun);
}

void Roster::advance(Time now) {
  for (const AgentId id : standings_.advance(now)) faulty_.at(index(id)) = FaultClass::byzantine;
}

std::span<const PlannedFault> Roster::planned_faults(AgentId id) const {
  if (whole_) return whole_->planned_faults(id);
  const auto found = planned_.find(id);
  return found == planned_.end() ? std::span<const PlannedFault>() : found->second;
}

const Group* Roster::find(std::string_view name) const {
  if (whole_) {
    const Group* found = whole_->find(name);
    const Group* own = found ? own_group_of(found->agents.first) : nullptr;
    return own && own->name == name ? own : found;
  }
  const std::uint32_t position = groups_.empty() ? 0 : by_name_[slot_of(name)];
  return position == 0 ? nullptr : &groups_[position - 1];
}

const Group* Roster::own_group_of(AgentId id) const {
  const auto after = std::upper_bound(groups_.begin(), groups_.end(), id,
                                      [](AgentId wanted, const Group& group) { return wanted < group.agents.first; });
  return after != groups_.begin() && std::prev(after)->agents.contains(id) ? &*std::prev(after) : nullptr;
}

const Group& Roster::group_of(AgentId id) const {
  if (whole_) {
    const Group* own = own_group_of(id);
    return own ? *own : whole_->group_of(id);
  }
  const auto after = std::upper_bound(groups_.begin(), groups_.end(), id,
                                      [](AgentId wanted, const Group& group) { return wanted < group.agents.first; });
  return *std::prev(after);
}

std::string Roster::name(AgentId id) const {
  if (index(id) >= size()) return "nobody";
  const Group& group = group_of(id);
  return fmt::format("{}[{}]", group.name, group.agents.rank(id));
}

std::uint64_t Roster::random_key(AgentId id) const {
  if (index(id) >= size()) return index(id);
  const Group& group = group_of(id);
  return hash64(group.name, group.agents.rank(id));
}

std::optional<AgentId> Roster::agent_called(std::string_view name) const {
  const std::size_t bracket = name.find('[');
  const Group* group = find(name.substr(0, bracket));
  if (!group || bracket == std::string_view::npos || name.back() != ']') return std::nullopt;
  const std::string_view digits = name.substr(bracket + 1, name.size() - bracket - 2);
  std::uint32_t rank = 0;
  const auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), rank);
  if (failed != std::errc() || end != digits.data() + digits.size() || rank >= group->agents.count) return std::nullopt;
  return group->agents[rank];
}

}  // namespace conclave
