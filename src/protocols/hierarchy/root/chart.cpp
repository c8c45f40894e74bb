#include "protocols/hierarchy/root/chart.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/root/organisation.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kNoManager = UINT32_MAX;

/// The manager of each rank, as far as the teams could be read.
struct StatedManagers {
  std::vector<std::uint32_t> of;
  std::string problem{};
};

StatedManagers stated_managers(const std::vector<TeamSection>& teams, std::uint32_t members) {
  std::vector<std::uint32_t> managers(members, kNoManager);
  const auto unknown = [&](std::uint64_t rank) {
    return StatedManagers{{}, fmt::format("names member {}, but the group's ranks are 0 to {}", rank, members - 1)};
  };

  for (const TeamSection& team : teams) {
    if (team.manager >= members) return unknown(team.manager);
    for (const NumberRanges::Range& range : team.reports.ranges) {
      // A range such as `3..` ends with the group.
      const std::uint64_t last = range.last == UINT64_MAX ? members - 1 : range.last;
      if (std::max(range.first, last) >= members) return unknown(std::max(range.first, last));

      for (std::uint64_t rank = range.first; rank <= last; rank++) {
        if (rank == 0) return {{}, fmt::format("puts member 0 below member {}, but it is the root", team.manager)};
        if (managers[rank] != kNoManager && managers[rank] != team.manager)
          return {{}, fmt::format("gives member {} two managers, {} and {}", rank, managers[rank], team.manager)};
        managers[rank] = team.manager;
      }
    }
  }
  return {std::move(managers)};
}

/// The ranks that can be reached from member 0, level by level.
std::vector<std::uint32_t> ranks_by_level(const std::vector<std::uint32_t>& managers) {
  std::vector<std::vector<std::uint32_t>> reports(managers.size());
  for (std::uint32_t rank = 1; rank < managers.size(); rank++) reports[managers[rank]].push_back(rank);

  std::vector<std::uint32_t> ranks{0};
  for (std::size_t next = 0; next < ranks.size(); next++) {
    const std::vector<std::uint32_t>& below = reports[ranks[next]];
    ranks.insert(ranks.end(), below.begin(), below.end());
  }
  return ranks;
}

/// Numbers the nodes so that the managers come first, as a Shape requires.
SeatedShape with_managers_first(const std::vector<OrgNode>& nodes) {
  const std::vector<std::uint32_t> reports = reports_of(nodes);
  std::vector<std::uint32_t> order(nodes.size()), position(nodes.size());
  std::iota(order.begin(), order.end(), 0);
  const auto workers =
      std::stable_partition(order.begin(), order.end(), [&](std::uint32_t i) { return i == 0 || reports[i] > 0; });

  SeatedShape seated;
  Shape& shape = seated.shape;
  for (const std::uint32_t i : order) {
    position[i] = shape.members();
    shape.parent.push_back(position[nodes[i].parent]);
    shape.level.push_back(i == 0 ? 0 : shape.level[shape.parent.back()] + 1);
    seated.holders.push_back(nodes[i].holder);
  }

  shape.kind = StructureKind::given;
  shape.span = widest(nodes);
  shape.managers = static_cast<std::uint32_t>(workers - order.begin());
  shape.levels = std::ranges::max(shape.level);
  shape.reason = "the chart is given";
  return seated;
}

}  // namespace

const ParamTable& TeamSection::params() {
  static const auto table =
      Params<TeamSection>()
          .require("manager", &TeamSection::manager, "rank of the team's manager in the group")
          .require("reports", &TeamSection::reports, "ranks of its direct subordinates, such as `[1, 2]` or `3..6`");
  return table;
}

std::string chart_problem(const std::vector<TeamSection>& teams, std::uint32_t members) {
  const auto [managers, problem] = stated_managers(teams, members);
  if (!problem.empty()) return problem;
  if (const auto missing = std::find(managers.begin() + 1, managers.end(), kNoManager); missing != managers.end())
    return fmt::format("gives member {} no manager", missing - managers.begin());

  std::vector<bool> is_reached(members);
  for (const std::uint32_t rank : ranks_by_level(managers)) is_reached[rank] = true;
  const auto detached = std::find(is_reached.begin(), is_reached.end(), false);
  if (detached == is_reached.end()) return {};

  // That member may only be below the cycle, but so many steps upwards end inside it.
  auto rank = static_cast<std::uint32_t>(detached - is_reached.begin());
  for (std::uint32_t step = 0; step < members; step++) rank = managers[rank];
  return fmt::format("has a cycle, in which member {} is above itself", rank);
}

Chart::Chart(const std::vector<TeamSection>& teams, AgentRange group) {
  CONCLAVE_ASSERT(chart_problem(teams, group.count).empty());
  const std::vector<std::uint32_t> managers = stated_managers(teams, group.count).of;

  std::vector<std::uint32_t> position(group.count);
  for (const std::uint32_t rank : ranks_by_level(managers)) {
    position[rank] = static_cast<std::uint32_t>(nodes_.size());
    const std::uint32_t parent = rank == 0 ? 0 : position[managers[rank]];
    nodes_.push_back({.position = position[rank], .holder = group[rank], .parent = parent, .skills = 1});
    nodes_[parent].skills = 0;
  }
}

Shape Chart::shape() const {
  return with_managers_first(nodes_).shape;
}

SeatedShape Chart::seat(AgentId root, const Profiles& present, const std::set<AgentId>& barred, bool all_cores) const {
  std::vector<OrgNode> nodes = nodes_;
  std::swap(nodes[0].holder, nodes.at(place_of(nodes, root)).holder);

  std::vector<AgentId> absent;
  for (std::uint32_t i = 1; i < nodes_.size(); i++) {
    const AgentId member = nodes[i].holder;
    const auto profile = present.find(member);
    if (profile == present.end()) {
      absent.push_back(member);
    } else if (nodes[i].skills == 0 && barred.contains(member)) {
      absent.push_back(member);
      nodes.push_back(
          {.position = static_cast<std::uint32_t>(nodes.size()), .holder = member, .parent = i, .skills = 1});
    } else {
      nodes[i].ability = barred.contains(member) ? 0 : profile->second.abilities[kLead];
      nodes[i].speed = profile->second.machine.speed;
      nodes[i].cores = all_cores ? profile->second.machine.cores : 1;
    }
  }

  // The lowest places are emptied first, so that no absent member is promoted.
  for (auto member = absent.rbegin(); member != absent.rend(); ++member) nodes = without(std::move(nodes), *member);
  return with_managers_first(nodes);
}

}  // namespace conclave
