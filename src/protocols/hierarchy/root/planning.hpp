// From a job and the profiles of those who have registered to an organisation: a shape, and who stands where in it.
//
// Managers first, by level, then those who work, by skill: what is more critical chooses first, and nobody both manages
// and works. Before an agent is considered for a role it must pass: at least the ability without which the role is not
// given, and room for what the role demands. What it lacks of the ability that the role needs is made up by time. Where
// machines are far apart, each site is led by its own people. Slow hosts manage, and each role gets its share of the
// computing power. Every agent that may hold a role with work gets a place.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/root/assignment.hpp"
#include "protocols/hierarchy/structure.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

class Chart;

enum class AssignmentMethod { greedy, optimal };
template <>
struct Choices<AssignmentMethod> {
  static constexpr std::pair<AssignmentMethod, std::string_view> kNames[] = {{AssignmentMethod::greedy, "greedy"},
                                                                             {AssignmentMethod::optimal, "optimal"}};
};

std::string_view name(Fallback fallback);

struct PlanningRules {
  StructureKind structure = StructureKind::tree;
  std::uint32_t span = 0;
  AssignmentMethod method = AssignmentMethod::optimal;
  Fallback fallback = Fallback::generalist;
  std::vector<RoleSection> roles;
  std::uint32_t lead_needs = 60;
  std::uint32_t lead_least = 20;
  std::size_t resources = 0;
  std::uint32_t switching = 100;  ///< what it costs that an agent takes another role than it has
  ManagerCosts costs;
  bool all_cores = false;
  bool jobs_overlap = false;  ///< so a design must not trade throughput for the makespan of one job
  bool switch_roles = false;  ///< see role_switching.hpp
  std::shared_ptr<const Chart> chart{};  ///< for `structure: given`
  std::set<AgentId> barred{};            ///< members that may no longer manage, whatever the chart says

  /// The role's own fallback, or else that of the group.
  Fallback fallback_of(std::size_t kind) const {
    return kind < roles.size() ? roles[kind].fallback.value_or(fallback) : fallback;
  }
};

/// The `fallback` of a role that the root is able to take, and no worker holds.
inline constexpr std::string_view kRootFallback = "root";

/// Whether an agent has the minimum ability and the capacity for the role of that kind of task.
bool may_hold(const Profile& profile, const std::vector<RoleSection>& roles, std::size_t kind);

/// Kinds of tasks, as bits, whose roles nobody may hold together with that of `kind`: whichever of the two says so.
std::uint32_t excluded_by(const std::vector<RoleSection>& roles, std::size_t kind);

/// What an agent does already, and how much of it has been seen.
struct Incumbency {
  std::map<AgentId, std::uint32_t> skills;  ///< 0 for managers
  std::map<AgentId, std::uint32_t> seen;    ///< tasks that it has done
};

struct JobPlan {
  std::vector<OrgNode> nodes;     ///< by position; none is appointed yet
  std::vector<RecordPtr> events;  ///< what to say of it
  StructureKind structure{};
  std::set<std::uint32_t> far;  ///< sites that have managers of their own
  bool limits_throughput = false;  ///< its roles make that trade
};

/// Requires the profile of `root`, who plans and stands at the top.
JobPlan make_plan(AgentId root, Epoch epoch, const Profiles& profiles, const std::vector<JobTask>& tasks,
                  const PlanningRules& rules, const Incumbency& incumbency);

/// The different needs for cores, memory and listed workers among these tasks that no worker of `nodes` meets.
std::vector<TaskDetails> unmet_needs(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                     const Profiles& profiles, const PlanningRules& rules);

}  // namespace conclave
