#include "words/maelstrom/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "core/component.hpp"

namespace conclave {

namespace {

bool is_service(const Group& group) {
  return group.agents.count == 1 && group.protocol.starts_with("maelstrom_") &&
         group.protocol != ProtocolCatalog::built_in_name("maelstrom_client");
}

}  // namespace

std::uint32_t NodeNames::first_of(const Group& group) const {
  return group.protocol == ProtocolCatalog::built_in_name("maelstrom") ? first_ : 0;
}

std::string NodeNames::of(AgentId id) const {
  if (named_.contains(id)) return names_[named_.rank(id)];
  const Group& group = roster_->group_of(id);
  return is_service(group) ? group.name : group.name + std::to_string(group.agents.rank(id) + first_of(group));
}

std::optional<AgentId> NodeNames::agent(std::string_view name) const {
  if (const auto own = std::find(names_.begin(), names_.end(), name); own != names_.end())
    return named_[static_cast<std::uint32_t>(own - names_.begin())];

  for (const Group& group : roster_->groups()) {
    if (!name.starts_with(group.name) || named_.contains(group.agents.first)) continue;
    const std::string_view rest = name.substr(group.name.size());
    if (is_service(group)) {
      if (rest.empty()) return group.agents.first;
      continue;
    }

    if (rest.empty() || (rest.size() > 1 && rest[0] == '0')) continue;
    std::uint32_t number = 0;
    const auto [end, problem] = std::from_chars(rest.data(), rest.data() + rest.size(), number);
    if (problem != std::errc() || end != rest.data() + rest.size()) continue;
    if (number >= first_of(group) && number - first_of(group) < group.agents.count)
      return group.agents[number - first_of(group)];
  }
  return std::nullopt;
}

std::string problem_with_names(const Roster& roster, const Group& group, const std::vector<std::string>& names) {
  if (!names.empty() && names.size() != group.agents.count)
    return fmt::format("there are {} names for {} nodes", names.size(), group.agents.count);

  std::set<std::string_view> seen;
  for (const std::string& name : names) {
    if (name.empty() || name.size() > 200 || name.find_first_of(std::string_view("/\0", 2)) != name.npos)
      return fmt::format("`{}` is not a valid name for a node: it is also used as a file name", name);
    if (!seen.insert(name).second) return fmt::format("two nodes are named `{}`", name);
    const std::optional<AgentId> other = NodeNames(roster, 0).agent(name);
    if (other && !group.agents.contains(*other))
      return fmt::format("`{}` is the name of {}", name, roster.name(*other));
  }
  return {};
}

}  // namespace conclave
