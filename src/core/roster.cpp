#include "core/roster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/hash.hpp"

namespace conclave {

AgentRange Roster::add(std::string name, std::uint32_t count, std::string protocol) {
  const AgentRange agents{agent(size()), count};
  groups_.push_back({std::move(name), agents, std::move(protocol)});
  faulty_.resize(faulty_.size() + count, FaultClass::none);
  return agents;
}

void Roster::mark_faulty(AgentId id) {
  mark(id, FaultClass::byzantine);
}

void Roster::mark(AgentId id, FaultClass fault) {
  faulty_.at(index(id)) = std::max(faulty_.at(index(id)), fault);
}

std::span<const PlannedFault> Roster::planned_faults(AgentId id) const {
  const auto found = planned_.find(id);
  return found == planned_.end() ? std::span<const PlannedFault>() : found->second;
}

const Group* Roster::find(std::string_view name) const {
  const auto found =
      std::find_if(groups_.begin(), groups_.end(), [&](const Group& group) { return group.name == name; });
  return found == groups_.end() ? nullptr : &*found;
}

const Group& Roster::group_of(AgentId id) const {
  const auto after = std::upper_bound(groups_.begin(), groups_.end(), id,
                                      [](AgentId wanted, const Group& group) { return wanted < group.agents.first; });
  return *std::prev(after);
}

std::string Roster::name(AgentId id) const {
  if (index(id) >= size()) return "nobody";
  const Group& group = group_of(id);
  return fmt::format("{}[{}]", group.name, group.agents.rank(id));
}

std::uint64_t Roster::name_key(AgentId id) const {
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
