#include "faults/behaviours/auction/accomplices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/roster.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

std::optional<AgentRange> agents_of_entry(const std::string& entry, const Roster& roster) {
  if (const Group* group = roster.find(entry)) return group->agents;
  if (const std::optional<AgentId> id = roster.agent_called(entry)) return AgentRange{*id, 1};

  const std::size_t bracket = entry.find('['), dots = entry.find("..", bracket);
  if (dots == std::string::npos) return std::nullopt;
  const std::optional<AgentId> first = roster.agent_called(entry.substr(0, dots) + "]");
  const std::optional<AgentId> last = roster.agent_called(entry.substr(0, bracket + 1) + entry.substr(dots + 2));
  if (!first || !last || *last < *first) return std::nullopt;
  return AgentRange{*first, index(*last) - index(*first) + 1};
}

/// Leaves out unknown and repeated names.
std::vector<AgentId> named_accomplices(const AccompliceNames& names, const Roster& roster) {
  std::vector<AgentId> agents;
  std::set<AgentId> seen;
  for (const std::string& entry : names.entries)
    for (const AgentId id : agents_of_entry(entry, roster).value_or(AgentRange{}))
      if (seen.insert(id).second) agents.push_back(id);
  return agents;
}

bool is_planned_for(const Roster& roster, AgentId id, std::string_view behaviour) {
  return std::ranges::count(roster.planned_faults(id), behaviour, &PlannedFault::behaviour) > 0;
}

std::string unnamed_accomplice(const AccompliceOption& option, const Deployment& deployment) {
  return fmt::format("{} has the behaviour `{}`, but is not among its `{}`", deployment.roster.name(deployment.self),
                     option.behaviour, option.key);
}

}  // namespace

std::optional<AccompliceNames> ParamType<AccompliceNames>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) return AccompliceNames{{value.text}};
  std::optional<std::vector<std::string>> entries = List::read(value, diagnostics);
  return entries ? std::optional(AccompliceNames{std::move(*entries)}) : std::nullopt;
}

void AccompliceOption::check(const std::optional<AccompliceNames>& names, const Deployment& deployment,
                             const Value& written, Diagnostics& diagnostics) const {
  if (!names) return;
  const Roster& roster = deployment.roster;
  const Value* stated = written.is_map() ? written.find(key) : nullptr;
  const Location at = stated ? stated->at : written.at;
  const std::string remedy = fmt::format("expected the same agents as in `agents`, or no `{}`", key);

  if (names->entries.empty()) return diagnostics.error(at, fmt::format("`{}` is empty", key), remedy);
  for (const std::string& entry : names->entries)
    if (!agents_of_entry(entry, roster))
      return diagnostics.error(at, fmt::format("no agent is called `{}`", entry),
                               "expected names such as `bidder[3]`, `bidder[0..2]` or `bidder`");

  // A fault that is switched off has no agents to compare.
  if (!is_planned_for(roster, deployment.self, behaviour)) return;

  const std::vector<AgentId> named = named_accomplices(*names, roster);
  for (const AgentId id : named)
    if (!is_planned_for(roster, id, behaviour))
      return diagnostics.error(
          at, fmt::format("{} is among `{}`, but does not have the behaviour `{}`", roster.name(id), key, behaviour),
          remedy);
  if (std::ranges::count(named, deployment.self) == 0)
    diagnostics.error(at, unnamed_accomplice(*this, deployment), remedy);
}

std::vector<AgentId> AccompliceOption::agents(const std::optional<AccompliceNames>& names,
                                              const Deployment& deployment) const {
  const Roster& roster = deployment.roster;
  if (names) {
    // The loader checks a fault only for its first agent in each group.
    std::vector<AgentId> named = named_accomplices(*names, roster);
    if (std::ranges::count(named, deployment.self) == 0) throw UserError(unnamed_accomplice(*this, deployment));
    return named;
  }

  std::vector<AgentId> all;
  for (const AgentId id : AgentRange{AgentId{0}, roster.size()})
    if (id == deployment.self || is_planned_for(roster, id, behaviour)) all.push_back(id);
  return all;
}

}  // namespace conclave
