#include "observers/outcomes/consensus/stake_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/groups/group_stake.hpp"

namespace conclave {

namespace {

/// The most weights that the results list by default. The resolved scenario has all of them.
constexpr std::size_t kWeightsListed = 10'000;

nlohmann::ordered_json stake_of_group(const Group& group, const ConfigurationPeriod& members, const Roster& roster,
                                      const std::set<AgentId>& accused, const ResultDetail& detail) {
  const Stake& stake = members.stake;
  const bool crashes = tolerates_only_crashes(group);
  nlohmann::ordered_json out{{"total", stake.total()},
                             {"quorum", crashes ? stake.total() / 2 + 1 : stake.quorum()},
                             {"tolerated", group.plan ? group.plan->tolerated(stake) : tolerated_stake(group)}};
  if (!crashes) out["witness"] = stake.witness();

  const auto add = [&](const std::string& name, const auto& predicate) {
    const std::uint64_t weight = weight_in(group, members, predicate);
    out[name] = weight;
    out[name + "_share"] = static_cast<double>(weight) / static_cast<double>(stake.total());
  };
  add("faulty", [&](AgentId id) { return !roster.honest(id); });
  add("byzantine", [&](AgentId id) { return roster.is_attacker(id); });
  add("accused", [&](AgentId id) { return accused.contains(id); });

  nlohmann::ordered_json weights = nlohmann::ordered_json::array();
  const std::size_t listed = std::min<std::size_t>(stake.members(), detail.entries_most("weights", kWeightsListed));
  for (std::uint32_t rank = 0; rank < listed; rank++) weights.push_back(stake.weight(rank));
  put_list(out, "weights", std::move(weights), stake.members());
  return out;
}

}  // namespace

nlohmann::ordered_json stake_results(const Roster& roster, const MemberChanges& changes,
                                     const std::set<AgentId>& accused, const ResultDetail& detail) {
  nlohmann::ordered_json all = nlohmann::ordered_json::object();
  for (const Group& group : roster.groups())
    if (group.stake) all[group.name] = stake_of_group(group, changes.periods(group).back(), roster, accused, detail);
  return all;
}

std::string replicas_text(const Group& group, const ConfigurationPeriod& members, std::uint64_t weight) {
  const Stake& stake = members.stake;
  const std::string which = group.plan ? fmt::format(" in configuration {}", members.number) : "";
  if (!group.stake) return fmt::format("{} of {} `{}`{}", weight, stake.total(), group.name, which);
  return fmt::format("members of `{}` with a stake of {}{}", group.name, stake_text(weight, stake.total()), which);
}

}  // namespace conclave
