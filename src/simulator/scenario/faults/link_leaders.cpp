#include "simulator/scenario/faults/link_leaders.hpp"

#include <algorithm>
#include <map>

namespace conclave {

namespace {

void add_new_groups(const std::vector<AgentRange>& groups, std::vector<AgentRange>& known) {
  for (const AgentRange group : groups)
    if (std::ranges::count(known, group) == 0) known.push_back(group);
}

/// The ranges of a side stay ascending and disjoint.
void name_leader_of_side(LinkSide& side, AgentRange group, AgentId leader) {
  if (std::erase(side.leaders_of, group) == 0) return;

  if (leader == kNobody) {
    // A side without any range would stand for all agents.
    if (side.everyone()) side.agents.push_back({group.first, 0});
    return;
  }

  if (std::ranges::any_of(side.agents, [leader](AgentRange range) { return range.contains(leader); })) return;
  side.agents.insert(std::ranges::upper_bound(side.agents, leader, {}, &AgentRange::first), AgentRange{leader, 1});
}

bool is_vacant_side(const LinkSide& side) {
  return !side.everyone() && side.hosts.empty() &&
         std::ranges::all_of(side.agents, [](AgentRange range) { return range.count == 0; });
}

}  // namespace

std::vector<AgentRange> groups_with_unnamed_leader(const LinkFault& fault) {
  std::vector<AgentRange> groups;
  for (const LinkDirection& direction : fault.directions) {
    add_new_groups(direction.senders.leaders_of, groups);
    for (const LinkSide& side : direction.receivers) add_new_groups(side.leaders_of, groups);
  }
  return groups;
}

std::vector<WantedLeaders> wanted_leaders(const Scenario& scenario) {
  std::map<Time, std::vector<AgentRange>> by_time;
  for (const LinkFault& fault : scenario.link_faults) {
    const std::vector<AgentRange> groups = groups_with_unnamed_leader(fault);
    if (!groups.empty()) add_new_groups(groups, by_time[fault.from]);
  }

  std::vector<WantedLeaders> wanted;
  wanted.reserve(by_time.size());
  for (const auto& [at, groups] : by_time) wanted.push_back({at, groups});
  return wanted;
}

void name_leader(LinkFault& fault, AgentRange group, AgentId leader) {
  for (LinkDirection& direction : fault.directions) {
    name_leader_of_side(direction.senders, group, leader);
    for (LinkSide& side : direction.receivers) name_leader_of_side(side, group, leader);
  }
}

bool selects_no_link(const LinkFault& fault) {
  const auto is_vacant = [](const LinkDirection& direction) {
    return is_vacant_side(direction.senders) || std::ranges::all_of(direction.receivers, is_vacant_side);
  };
  return !fault.directions.empty() && std::ranges::all_of(fault.directions, is_vacant);
}

}  // namespace conclave
