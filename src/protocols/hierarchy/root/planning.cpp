#include "protocols/hierarchy/root/planning.hpp"

#include <fmt/format.h>

#include <Eigen/Core>
#include <algorithm>
#include <bit>
#include <optional>
#include <set>

#include "core/text/wording.hpp"
#include "protocols/hierarchy/root/chart.hpp"
#include "protocols/hierarchy/root/role_balance.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"
#include "protocols/hierarchy/root/role_search.hpp"

namespace conclave {

std::string_view name(Fallback fallback) {
  for (const auto& [each, text] : Choices<Fallback>::kNames)
    if (each == fallback) return text;
  return {};
}

std::uint32_t excluded_by(const std::vector<RoleSection>& roles, std::size_t kind) {
  const auto says = [&](std::size_t one, std::size_t other) {
    const std::vector<std::string>& excluded = roles[one].excludes;
    return std::find(excluded.begin(), excluded.end(), roles[other].skill) != excluded.end();
  };
  std::uint32_t kinds = 0;
  for (std::size_t other = 0; other < roles.size(); other++)
    if (says(kind, other) || says(other, kind)) kinds |= 1u << other;
  return kinds;
}

bool may_hold(const Profile& profile, const std::vector<RoleSection>& roles, std::size_t kind) {
  const RoleSection& role = roles[kind];
  for (std::size_t k = 0; k < role.demand.size(); k++)
    if (profile.capacity[k] < role.demand[k]) return false;
  return profile.abilities[kind + 1] >= role.least;
}

namespace {

/// Cost of the worst choice for a role of criticality 1, in suitability lost.
constexpr std::uint32_t kWhole = 1000;
/// An empty role costs as much as so many of the worst choices.
constexpr std::uint64_t kEmptyWeight = 10;
/// One round is enough unless agents that may hold several roles take the new places.
constexpr int kWideningsMax = 4;

/// A role as the assignment sees it.
struct Wanted {
  std::string name;
  std::uint32_t skill = 0;  ///< index into abilities
  std::uint32_t needs = 0;
  std::uint32_t least = 0;
  std::uint64_t criticality = 1;
  std::uint64_t count = 0;
  std::uint32_t mask = 0;             ///< of the skill among the kinds of tasks; 0 for managers
  std::vector<std::uint32_t> demand;  ///< of each resource, then of the right to each two roles that exclude each other
  std::uint64_t fewest = 0;
  std::optional<std::uint32_t> site{};  ///< where its holders must be
  std::uint64_t work = 0;               ///< of its tasks, in thousands of operations
  std::uint64_t longest = 0;            ///< likewise, of the largest one
};

struct Attempt {
  std::vector<AgentId> agents;
  AssignmentProblem problem;
  Solution solution;
};

class Planner {
 public:
  Planner(AgentId root, Epoch epoch, const Profiles& profiles, const PlanningRules& rules, const Incumbency& incumbency,
          std::optional<std::set<AgentId>> specialists = std::nullopt)
      : root_(root),
        epoch_(epoch),
        profiles_(profiles),
        rules_(rules),
        incumbency_(incumbency),
        specialists_(std::move(specialists)),
        power_(relative_power(profiles, rules.all_cores)) {
    for (const auto& [agent, power] : power_) weakest_ = agent == root ? weakest_ : std::min(weakest_, power);
  }

  JobPlan plan(const std::vector<JobTask>& tasks) {
    const Shape shape = choose_shape();
    plan_.structure = shape.kind;
    for (const JobTask& task : tasks) task.kind < 32 ? void(kinds_ |= 1u << task.kind) : void(unskilled_ = true);
    StructureDesigned designed;
    designed.epoch = epoch_;
    designed.structure = name(shape.kind);
    designed.members = shape.members();
    designed.managers = shape.managers;
    designed.levels = shape.levels;
    designed.span = shape.span;
    designed.reason = shape.reason;
    say(std::move(designed));
    place_managers(shape);
    place_workers(shape, tasks);
    return std::move(plan_);
  }

 private:
  /// Sites that are far from the root's, and have people enough, get managers of their own. The others count as its.
  Shape choose_shape() {
    if (rules_.structure == StructureKind::given) {
      SeatedShape seated = rules_.chart->seat(root_, profiles_, rules_.barred, rules_.all_cores);
      charted_ = std::move(seated.holders);
      return std::move(seated.shape);
    }
    const auto members = static_cast<std::uint32_t>(profiles_.size());
    const bool flat = rules_.structure == StructureKind::flat || rules_.structure == StructureKind::heft;
    std::map<std::uint32_t, std::uint32_t> at_site;
    for (const auto& [agent, profile] : profiles_) at_site[profile.machine.site]++;
    at_site.erase(profiles_.at(root_).machine.site);
    std::vector<std::uint32_t> sizes{members - 1};
    for (const auto& [site, count] : at_site) {
      if (flat || count < kSiteLeast) continue;
      sites_[site] = static_cast<std::uint32_t>(sizes.size());
      sizes.push_back(count);
      sizes[0] -= count;
      plan_.far.insert(site);
    }
    const std::size_t reports = sizes.size() - 1 + (sizes[0] < kSiteLeast ? sizes[0] : 1);
    if (sizes.size() > 1 && (rules_.span == 0 || reports <= rules_.span))
      return design_for_sites(rules_.structure, sizes, rules_.span, rules_.costs);
    sites_.clear(), plan_.far.clear();
    return design(rules_.structure, members, rules_.span, rules_.costs);
  }

  std::uint32_t site_of(AgentId agent) const {
    const auto known = sites_.find(profiles_.at(agent).machine.site);
    return known == sites_.end() ? 0 : known->second;
  }

  template <class Kind>
  void say(Kind event) {
    plan_.events.push_back(share(std::move(event)));
  }

  // Managers: one role a level, and a site.

  void place_managers(const Shape& shape) {
    put(0, root_, lead_role(0, shape), 0, shape);
    if (shape.managers <= 1) return;
    if (!charted_.empty()) {
      for (std::uint32_t position = 1; position < shape.managers; position++)
        put(position, charted_[position], lead_role(shape.level[position], shape), 0, shape);
      return;
    }
    std::vector<Wanted> wanted;
    for (std::uint32_t position = 1; position < shape.managers; position++) {
      const std::uint32_t level = shape.level[position], before = shape.level[position - 1];
      const bool another_site = !shape.site.empty() && shape.site[position] != shape.site[position - 1];
      if (wanted.empty() || level != before || another_site) wanted.push_back(lead_role(level, shape));
      if (!shape.site.empty()) wanted.back().site = shape.site[position];
      wanted.back().count++;
    }
    const auto holders = announce("managers", wanted, solve(wanted));
    std::uint32_t position = 1;
    for (std::size_t role = 0; role < wanted.size(); role++) {
      std::uint32_t last = position + static_cast<std::uint32_t>(wanted[role].count);
      for (const AgentId holder : holders[role]) put(position++, holder, wanted[role], 0, shape);
      // A place that nobody can take falls to the best leader among the others, able or not.
      for (; position < last; position++) {
        const AgentId stopgap = best_leader(wanted[role]);
        if (stopgap != kNobody) put(position, stopgap, wanted[role], 0, shape);
      }
    }
  }

  Wanted lead_role(std::uint32_t level, const Shape& shape) const {
    return {.name = level == 0 ? "root" : fmt::format("manager {}", level),
            .skill = kLead,
            .needs = rules_.lead_needs,
            .least = rules_.lead_least,
            .criticality = 1 + shape.levels - level,
            .count = 0,
            .mask = 0,
            .demand = std::vector<std::uint32_t>(rules_.resources)};
  }

  bool specialist(AgentId agent) const { return specialists_ && specialists_->contains(agent); }

  AgentId best_leader(const Wanted& role) const {
    const auto merit = [&](AgentId agent) {
      return std::tuple(!specialist(agent), profiles_.at(agent).abilities[kLead], ~power_.at(agent));
    };
    AgentId best = kNobody;
    for (const auto& [agent, profile] : profiles_)
      if (!placed_.contains(agent) && site_of(agent) == role.site.value_or(site_of(agent)) &&
          (best == kNobody || merit(agent) > merit(best)))
        best = agent;
    return best;
  }

  // Workers: one role a skill; how many hold it follows from how much of the work takes it.

  void place_workers(const Shape& shape, const std::vector<JobTask>& tasks) {
    const bool alone = profiles_.size() == 1;  // then the root does all itself
    std::vector<Wanted> wanted = alone ? std::vector<Wanted>() : work_roles(tasks);
    balance_by_power(wanted, tasks);
    Attempt attempt = solve(wanted);
    for (int round = 0; round < kWideningsMax && widen_for_the_idle(wanted, attempt); round++) attempt = solve(wanted);
    const auto holders = announce("workers", wanted, attempt);
    std::map<AgentId, std::uint32_t> skills;
    for (std::size_t role = 0; role < wanted.size(); role++)
      for (const AgentId holder : holders[role]) skills[holder] |= wanted[role].mask;
    for (const auto& [place, seat] : charted_.empty() ? seats_in_mixed_teams(shape, skills) : seats_in_chart(skills))
      for (const Wanted& role : wanted)
        if (seat.first & role.mask) put(place, seat.second, role, seat.first, shape);
  }

  /// The skills and the worker at each place.
  using Seats = std::map<std::uint32_t, std::pair<std::uint32_t, AgentId>>;

  Seats seats_in_mixed_teams(const Shape& shape, const std::map<AgentId, std::uint32_t>& skills) const {
    std::vector<std::pair<std::uint32_t, AgentId>> by_skills;
    for (const auto& [agent, mask] : skills) by_skills.emplace_back(mask, agent);
    std::sort(by_skills.begin(), by_skills.end());
    std::vector<std::vector<std::uint32_t>> places = workplaces(shape);
    for (auto& site : places) std::reverse(site.begin(), site.end());
    Seats seated;
    for (const auto& seat : by_skills) {
      std::vector<std::uint32_t>& free = places[site_of(seat.second)];
      seated[free.back()] = seat;
      free.pop_back();
    }
    return seated;
  }

  /// A worker without a role gets no place.
  Seats seats_in_chart(const std::map<AgentId, std::uint32_t>& skills) const {
    Seats seated;
    for (std::uint32_t place = 0; place < charted_.size(); place++)
      if (const auto own = skills.find(charted_[place]); own != skills.end()) seated[place] = {own->second, own->first};
    return seated;
  }

  Wanted work_role(std::size_t kind, std::uint64_t count) const {
    const RoleSection& role = rules_.roles[kind];
    Wanted wanted{
        role.skill, static_cast<std::uint32_t>(kind) + 1, role.needs, role.least, role.criticality, count, 1u << kind,
        role.demand};
    wanted.demand.resize(rules_.resources);
    return wanted;
  }

  std::uint64_t most_holders(const Wanted& role) const {
    const std::uint32_t most = rules_.roles[role.skill - 1].most;
    return most > 0 ? most : profiles_.size();
  }

  std::vector<AgentId> unplaced() const {
    std::vector<AgentId> agents;
    for (const auto& [agent, profile] : profiles_)
      if (!placed_.contains(agent)) agents.push_back(agent);
    return agents;
  }

  /// On unequal hosts, a role needs its share of the computing power instead of its share of the workers.
  void balance_by_power(std::vector<Wanted>& wanted, const std::vector<JobTask>& tasks) {
    const std::vector<AgentId> agents = unplaced();
    const auto differs = [&](AgentId agent) { return power_.at(agent) != power_.at(agents.front()); };
    if (wanted.size() < 2 || std::ranges::none_of(agents, differs)) return;
    std::vector<RoleLoad> loads;
    for (const Wanted& role : wanted)
      loads.push_back({role.work, most_holders(role), role.longest, role.skill - 1, role.fewest});
    std::vector<RoleCandidate> candidates;
    for (const AgentId agent : agents) {
      const Profile& profile = profiles_.at(agent);
      candidates.push_back(
          {profile.roles_max, {}, rules_.all_cores ? std::clamp(profile.machine.cores, 1u, kCoresMax) : 1});
      for (const Wanted& role : wanted) {
        const std::uint64_t pace = std::min(profile.abilities[role.skill], role.needs) * kWhole / role.needs;
        candidates.back().power.push_back(passes(role, agent) ? power_.at(agent) * pace + 1 : 0);
      }
    }
    std::vector<std::uint32_t> held = balance_roles(loads, candidates);
    if (const std::optional<FasterSplit> faster =
            find_faster_split(tasks, loads, candidates, held, rules_.jobs_overlap)) {
      held = faster->held;
      plan_.limits_throughput = faster->limits_throughput;
      searched_ = true;
    }
    for (std::size_t role = 0; role < wanted.size(); role++) {
      std::uint64_t holders = 0;
      for (std::size_t i = 0; i < agents.size(); i++)
        if (held[i] >> role & 1) balanced_[agents[i]] |= wanted[role].mask, holders++;
      wanted[role].count = holders == 0 ? wanted[role].count : std::max(holders, wanted[role].fewest);
    }
  }

  /// Adds a place for each agent that has got none and may hold a role: in the role with the most work per place, or
  /// in one that the job does not need if some of its tasks are for anybody. False if there is no such agent.
  bool widen_for_the_idle(std::vector<Wanted>& wanted, const Attempt& attempt) const {
    std::vector<bool> busy(attempt.agents.size());
    bool for_anybody = unskilled_ || rules_.switch_roles, widened = false;
    for (std::size_t role = 0; role < wanted.size(); role++) {
      const std::vector<std::uint32_t>& holders = attempt.solution.assignment.holders[role];
      for (const std::uint32_t i : holders) busy[i] = true;
      for_anybody =
          for_anybody || (holders.empty() && rules_.fallback_of(wanted[role].skill - 1) == Fallback::generalist);
    }
    const auto load = [](const Wanted& role) {
      return static_cast<double>(role.work) / static_cast<double>(role.count + 1);
    };
    for (std::size_t i = 0; i < busy.size(); i++) {
      if (busy[i]) continue;
      const auto has_room = [&](const Wanted& role) {
        return role.count < most_holders(role) && passes(role, attempt.agents[i]);
      };
      Wanted* best = nullptr;
      for (Wanted& role : wanted)
        if (has_room(role) && (!best || load(role) > load(*best))) best = &role;
      for (std::size_t kind = 0; !best && for_anybody && kind < rules_.roles.size(); kind++) {
        const auto same = [&](const Wanted& role) { return role.skill == kind + 1; };
        if (std::ranges::none_of(wanted, same) && has_room(work_role(kind, 0)))
          best = &wanted.emplace_back(work_role(kind, 0));
      }
      if (best) best->count++, widened = true;
    }
    keep_apart(wanted);
    return widened;
  }

  /// What the agents without a place can contribute to the roles that have work.
  struct Supply {
    /// The number of roles that they can hold at once, if each holds only those for which it qualifies.
    std::uint64_t slots = 0;
    /// The number of agents that qualify for each role.
    std::vector<std::uint64_t> qualified;
  };

  Supply supply_for(const std::vector<std::uint64_t>& work) const {
    Supply supply{.qualified = std::vector<std::uint64_t>(work.size())};
    for (const AgentId agent : unplaced()) {
      const Profile& profile = profiles_.at(agent);
      std::uint32_t roles = 0;
      for (std::size_t kind = 0; kind < work.size(); kind++)
        if (work[kind] > 0 && may_hold(profile, rules_.roles, kind)) roles++, supply.qualified[kind]++;
      supply.slots += std::min(roles, profile.roles_max);
    }
    return supply;
  }

  std::vector<Wanted> work_roles(const std::vector<JobTask>& tasks) const {
    std::vector<std::uint64_t> work(rules_.roles.size());
    std::uint64_t total = 0;
    for (const JobTask& task : tasks)
      if (task.kind < work.size()) work[task.kind] += task.flops / 1000 + 1, total += task.flops / 1000 + 1;
    if (total == 0) work.assign(work.size(), 1), total = work.size();  // tasks that take no skill need workers too
    const auto [slots, qualified] = supply_for(work);
    std::vector<Wanted> wanted;
    for (std::size_t kind = 0; kind < rules_.roles.size(); kind++) {
      const RoleSection& role = rules_.roles[kind];
      const double share = total == 0 ? 0 : static_cast<double>(work[kind]) / static_cast<double>(total);
      auto count =
          std::max<std::uint64_t>({1, role.fewest, static_cast<std::uint64_t>(share * static_cast<double>(slots))});
      const std::uint64_t wanted_least = std::min<std::uint64_t>(role.fewest, profiles_.size() - placed_.size());
      count = std::min({count, std::max<std::uint64_t>({1, wanted_least, qualified[kind]}),
                        role.most > 0 ? std::uint64_t{role.most} : count});
      if (work[kind] == 0) continue;
      wanted.push_back(work_role(kind, count));
      wanted.back().fewest = std::min<std::uint64_t>(count, std::max(role.fewest, specialists_ ? 1u : 0u));
      wanted.back().work = work[kind];
      for (const JobTask& task : tasks)
        if (task.kind == kind) wanted.back().longest = std::max(wanted.back().longest, task.flops / 1000);
    }
    share_rest(wanted, work, slots, qualified);
    std::stable_sort(wanted.begin(), wanted.end(),
                     [](const Wanted& a, const Wanted& b) { return a.criticality > b.criticality; });
    keep_apart(wanted);
    return wanted;
  }

  /// What is left of the slots by rounding goes, one by one, to the role whose holders have most to do.
  void share_rest(std::vector<Wanted>& wanted, const std::vector<std::uint64_t>& work, std::uint64_t slots,
                  const std::vector<std::uint64_t>& qualified) const {
    std::uint64_t shared = 0;
    for (const Wanted& role : wanted) shared += role.count;
    for (; shared < slots; shared++) {
      Wanted* busiest = nullptr;
      double most = 0;
      for (Wanted& role : wanted) {
        const std::size_t kind = role.skill - 1;
        const std::uint64_t limit = rules_.roles[kind].most > 0 ? rules_.roles[kind].most : qualified[kind];
        const double each = static_cast<double>(work[kind]) / static_cast<double>(role.count);
        if (role.count < std::min(limit, qualified[kind]) && each > most) busiest = &role, most = each;
      }
      if (!busiest) return;
      busiest->count++;
    }
  }

  /// Every agent has the right to each two roles that exclude each other once, and either role takes it all.
  void keep_apart(std::vector<Wanted>& wanted) const {
    for (Wanted& role : wanted) role.demand.resize(rules_.resources);
    for (std::size_t one = 0; one < wanted.size(); one++)
      for (std::size_t other = one + 1; other < wanted.size(); other++) {
        if (!(excluded_by(rules_.roles, wanted[one].skill - 1) & wanted[other].mask)) continue;
        for (std::size_t role = 0; role < wanted.size(); role++)
          wanted[role].demand.push_back(role == one || role == other);
      }
  }

  /// By site: places of workers, one of each team after the other.
  static std::vector<std::vector<std::uint32_t>> workplaces(const Shape& shape) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> places;  // how many of its team come before it, place
    std::vector<std::uint32_t> before(shape.members());
    for (std::uint32_t place = shape.managers; place < shape.members(); place++)
      places.emplace_back(before[shape.parent[place]]++, place);
    std::sort(places.begin(), places.end());
    std::vector<std::vector<std::uint32_t>> ordered(1);
    for (const auto& [rank, place] : places) {
      const std::uint32_t site = shape.site.empty() ? 0 : shape.site[place];
      if (site >= ordered.size()) ordered.resize(site + 1);
      ordered[site].push_back(place);
    }
    return ordered;
  }

  // The assignment itself.

  Attempt solve(const std::vector<Wanted>& wanted) const {
    std::vector<AgentId> agents = unplaced();
    AssignmentProblem problem = problem_of(wanted, agents);
    const bool optimal = rules_.method == AssignmentMethod::optimal;
    Solution solution = optimal ? assign_optimally(problem) : Solution{assign_greedily(problem), {}};
    return {std::move(agents), std::move(problem), std::move(solution)};
  }

  /// The holders by role. Says what the assignment rests on, and which roles stay empty.
  std::vector<std::vector<AgentId>> announce(std::string stage, const std::vector<Wanted>& wanted,
                                             const Attempt& attempt) {
    const auto& [agents, problem, solution] = attempt;
    std::vector<std::vector<AgentId>> holders(wanted.size());
    for (std::size_t role = 0; role < wanted.size(); role++) {
      for (const std::uint32_t agent : solution.assignment.holders[role]) holders[role].push_back(agents[agent]);
      if (holders[role].size() < wanted[role].count) say_unassigned(wanted[role], holders[role].size(), agents);
    }
    certify(std::move(stage), wanted, agents, problem, solution, holders);
    return holders;
  }

  AssignmentProblem problem_of(const std::vector<Wanted>& wanted, const std::vector<AgentId>& agents) const {
    AssignmentProblem problem;
    problem.agents = agents.size();
    problem.resources = wanted.empty() || wanted[0].mask == 0 ? 0 : wanted[0].demand.size();
    const Eigen::ArrayXXi suitable = suitability(wanted, agents);
    for (std::size_t role = 0; role < wanted.size(); role++) {
      problem.counts.push_back(wanted[role].count);
      problem.leasts.push_back(wanted[role].fewest);
      problem.penalties.push_back(wanted[role].criticality * kWhole * kEmptyWeight + rules_.switching);
      for (std::size_t k = 0; k < problem.resources; k++) problem.demands.push_back(wanted[role].demand[k]);
      for (std::size_t i = 0; i < agents.size(); i++) {
        const auto lost = kWhole - suitable(static_cast<Eigen::Index>(role), static_cast<Eigen::Index>(i));
        problem.costs.push_back(passes(wanted[role], agents[i])
                                    ? static_cast<std::int64_t>(wanted[role].criticality) * lost +
                                          switching_cost(wanted[role], agents[i]) + power_cost(wanted[role], agents[i])
                                    : kForbidden);
      }
    }
    for (const AgentId agent : agents) {
      const Profile& profile = profiles_.at(agent);
      problem.slots.push_back(wanted.empty() || wanted[0].mask == 0 ? 1 : profile.roles_max);
      for (std::size_t k = 0; k < problem.resources; k++)
        problem.capacities.push_back(k < rules_.resources ? profile.capacity[k] : 1);
    }
    return problem;
  }

  /// In thousandths, by role and agent: how much of what the role needs the agent has.
  Eigen::ArrayXXi suitability(const std::vector<Wanted>& wanted, const std::vector<AgentId>& agents) const {
    Eigen::ArrayXXi suitable(static_cast<Eigen::Index>(wanted.size()), static_cast<Eigen::Index>(agents.size()));
    Eigen::ArrayXi ability(static_cast<Eigen::Index>(agents.size()));
    for (std::size_t role = 0; role < wanted.size(); role++) {
      for (std::size_t i = 0; i < agents.size(); i++)
        ability(static_cast<Eigen::Index>(i)) = static_cast<int>(profiles_.at(agents[i]).abilities[wanted[role].skill]);
      const int needs = static_cast<int>(wanted[role].needs);
      suitable.row(static_cast<Eigen::Index>(role)) = ability.min(needs).transpose() * static_cast<int>(kWhole) / needs;
    }
    return suitable;
  }

  /// What the work loses when the agent leads, in hundredths of a bad choice: it tells equally good leaders apart.
  std::int64_t worth_at_work(AgentId agent) const {
    std::uint32_t most = 0;
    for (std::size_t kind = 0; kind < rules_.roles.size(); kind++)
      if (kinds_ >> kind & 1) {
        const std::uint32_t needs = rules_.roles[kind].needs;
        most = std::max(most, std::min(profiles_.at(agent).abilities[kind + 1], needs) * 10 / needs);
      }
    return most;
  }

  /// A manager costs the work its power above that of the weakest agent. A worker outside the roles that balance the
  /// power costs its power, and as much as the worst choice if the makespan depends on that split.
  std::int64_t power_cost(const Wanted& role, AgentId agent) const {
    const std::int64_t power = power_.at(agent);
    if (role.mask != 0) {
      const auto balanced = balanced_.find(agent);
      if (balanced == balanced_.end() || (balanced->second & role.mask) != 0) return 0;
      return power + (searched_ ? static_cast<std::int64_t>(role.criticality) * kWhole : 0);
    }
    const std::int64_t worth = worth_at_work(agent), able = unskilled_ ? 10 : worth;
    return worth + static_cast<std::int64_t>(role.criticality) * (power - weakest_) * able / 10;
  }

  bool passes(const Wanted& role, AgentId agent) const {
    const Profile& profile = profiles_.at(agent);
    if (role.mask == 0 && specialist(agent)) return false;
    if (profile.abilities[role.skill] < role.least || role.site.value_or(site_of(agent)) != site_of(agent))
      return false;
    for (std::size_t k = 0; role.mask != 0 && k < rules_.resources; k++)
      if (profile.capacity[k] < role.demand[k]) return false;
    return true;
  }

  std::int64_t switching_cost(const Wanted& role, AgentId agent) const {
    const auto known = incumbency_.skills.find(agent);
    if (known == incumbency_.skills.end()) return 0;
    const bool same = role.mask == 0 ? known->second == 0 : (known->second & role.mask) != 0;
    return same ? 0 : rules_.switching;
  }

  void say_unassigned(const Wanted& role, std::size_t held, const std::vector<AgentId>& agents) {
    const auto able = std::count_if(agents.begin(), agents.end(), [&](AgentId a) { return passes(role, a); });
    RoleUnassigned left;
    left.epoch = epoch_;
    left.role = role.name;
    left.count = static_cast<std::uint32_t>(role.count - held);
    left.criticality = static_cast<std::uint32_t>(role.criticality);
    left.reason =
        able == 0 ? "nobody has the least ability and the capacity for it"
                  : fmt::format("{} could, and have no room left beside more critical roles", counted(able, "agent"));
    const bool root_may = passes(role, root_) && (kinds_refused_by_root(profiles_.at(root_), rules_) & role.mask) == 0;
    left.fallback = role.mask == 0 ? "best leader left"
                    : held > 0     ? "shared by its holders"
                    : root_may     ? kRootFallback
                                   : name(rules_.fallback_of(role.skill - 1));
    if (rules_.switch_roles && role.mask != 0 && held == 0 && able > 0) left.fallback = "workers switch to it";
    say(std::move(left));
  }

  void certify(std::string stage, const std::vector<Wanted>& wanted, const std::vector<AgentId>& agents,
               const AssignmentProblem& problem, const Solution& solution,
               const std::vector<std::vector<AgentId>>& holders) {
    AssignmentCertified certified;
    certified.epoch = epoch_;
    certified.stage = std::move(stage);
    certified.method = rules_.method == AssignmentMethod::optimal ? "optimal" : "greedy";
    for (const Wanted& role : wanted) certified.roles.push_back(role.name);
    certified.counts = problem.counts;
    certified.leasts = problem.leasts;
    for (std::size_t role = 0; role < wanted.size(); role++)
      certified.least_penalties.push_back(static_cast<std::uint64_t>(problem.penalty(role, true)));
    certified.penalties = problem.penalties;
    certified.agents = agents;
    certified.slots = problem.slots;
    certified.resources = static_cast<std::uint32_t>(problem.resources);
    certified.demands = problem.demands;
    certified.capacities = problem.capacities;
    certified.costs = problem.costs;
    certified.holders = holders;
    certified.cost = solution.assignment.cost;
    certified.bound = solution.certificate.bound;
    certified.role_duals = solution.certificate.roles;
    certified.agent_duals = solution.certificate.agents;
    certified.resource_duals = solution.certificate.resources;
    say(std::move(certified));
  }

  /// Seats an agent, or gives one that is seated there a further role.
  void put(std::uint32_t position, AgentId holder, const Wanted& role, std::uint32_t skills, const Shape& shape) {
    const Profile& profile = profiles_.at(holder);
    if (placed_.insert(holder).second) {
      index_[position] = static_cast<std::uint32_t>(plan_.nodes.size());
      plan_.nodes.push_back({.position = position,
                             .holder = holder,
                             .parent = index_.at(shape.parent[position]),
                             .skills = skills,
                             .ability = profile.abilities[kLead]});
    }
    const std::uint32_t has = profile.abilities[role.skill];
    const auto seen = incumbency_.seen.find(holder);
    const std::uint32_t tasks = seen == incumbency_.seen.end() ? 0 : seen->second;
    RoleAssigned given;
    given.epoch = epoch_;
    given.position = position;
    given.role = role.name;
    given.holder = holder;
    given.suitability = std::min(has, role.needs) * kWhole / role.needs;
    given.confidence = (tasks + 1) * kWhole / (tasks + 2);
    given.expected = given.suitability;
    given.demand = role.demand;
    given.demand.resize(rules_.resources);
    if (has < role.needs) given.adaptations.push_back({role.skill, has, role.needs});
    say(std::move(given));
  }

  const AgentId root_;
  const Epoch epoch_;
  const Profiles& profiles_;
  const PlanningRules& rules_;
  const Incumbency& incumbency_;
  /// In a second attempt, which gives every role one holder first: the agents that must not manage.
  const std::optional<std::set<AgentId>> specialists_;
  const std::map<AgentId, std::uint32_t> power_;  ///< see relative_power()
  std::uint32_t weakest_ = kWhole;                ///< of the agents besides the root
  std::map<AgentId, std::uint32_t> balanced_;     ///< the kinds that balance_by_power() gave it, as bits
  bool searched_ = false;                         ///< those come from find_faster_split()
  JobPlan plan_;
  bool unskilled_ = false;                          ///< some tasks take no skill
  std::uint32_t kinds_ = 0;                         ///< of tasks, as bits
  std::map<std::uint32_t, std::uint32_t> sites_{};  ///< those that have managers of their own, counted from 1
  std::set<AgentId> placed_;
  std::vector<AgentId> charted_;                  ///< by position, if the chart is given
  std::map<std::uint32_t, std::uint32_t> index_;  ///< of the node at a position
};

/// The kinds of the tasks whose roles have no holder, as bits.
std::uint32_t kinds_without_holder(const JobPlan& plan, const std::vector<JobTask>& tasks, const PlanningRules& rules) {
  std::uint32_t kinds = 0;
  for (const JobTask& task : tasks)
    if (task.kind < rules.roles.size()) kinds |= 1u << task.kind;
  for (const OrgNode& node : plan.nodes) kinds &= ~node.skills;
  return kinds;
}

/// For each of these kinds, the most able agent besides the root, if one may hold the role.
std::set<AgentId> specialists_for(std::uint32_t kinds, AgentId root, const Profiles& profiles,
                                  const PlanningRules& rules) {
  std::set<AgentId> specialists;
  for (std::size_t kind = 0; kind < rules.roles.size(); kind++) {
    if (!(kinds >> kind & 1)) continue;
    AgentId best = kNobody;
    for (const auto& [agent, profile] : profiles) {
      const bool fits = agent != root && !specialists.contains(agent) && may_hold(profile, rules.roles, kind);
      if (fits && (best == kNobody || profile.abilities[kind + 1] > profiles.at(best).abilities[kind + 1]))
        best = agent;
    }
    if (best != kNobody) specialists.insert(best);
  }
  return specialists;
}

bool meets(const TaskDetails& needs, AgentId agent, const Profile& profile, const PlanningRules& rules) {
  return needs.fits(agent, rules.all_cores ? profile.machine.cores : 1, profile.machine.memory);
}

/// Adds an agent besides the root for each of these needs that none of the specialists meets.
void add_specialists_for(const std::vector<TaskDetails>& unmet, AgentId root, const Profiles& profiles,
                         const PlanningRules& rules, std::set<AgentId>& specialists) {
  for (const TaskDetails& needs : unmet) {
    const auto fits = [&](AgentId agent) { return agent != root && meets(needs, agent, profiles.at(agent), rules); };
    const auto first = std::ranges::find_if(profiles, [&](const auto& each) { return fits(each.first); });
    if (first != profiles.end() && std::ranges::none_of(specialists, fits)) specialists.insert(first->first);
  }
}

}  // namespace

std::vector<TaskDetails> unmet_needs(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                     const Profiles& profiles, const PlanningRules& rules) {
  std::vector<TaskDetails> unmet;
  std::set<std::tuple<std::uint32_t, std::uint64_t, std::vector<AgentId>>> seen;
  for (const JobTask& task : tasks) {
    const TaskDetails& needs = details_of(task);
    if (!needs.constrained()) continue;
    std::vector<AgentId> listed;
    listed.reserve(needs.times.size());
    for (const WorkerTime& entry : needs.times) listed.push_back(entry.worker);
    const auto fits = [&](const OrgNode& node) {
      return node.skills != 0 && meets(needs, node.holder, profiles.at(node.holder), rules);
    };
    if (seen.emplace(needs.cores, needs.memory, std::move(listed)).second && std::ranges::none_of(nodes, fits))
      unmet.push_back(needs);
  }
  return unmet;
}

JobPlan make_plan(AgentId root, Epoch epoch, const Profiles& profiles, const std::vector<JobTask>& tasks,
                  const PlanningRules& rules, const Incumbency& incumbency) {
  JobPlan plan = Planner(root, epoch, profiles, rules, incumbency).plan(tasks);
  // An able agent may have become a manager, or may have been cheaper in a role that others hold too.
  const std::uint32_t vacant = kinds_without_holder(plan, tasks, rules);
  std::set<AgentId> specialists = specialists_for(vacant, root, profiles, rules);
  const std::vector<TaskDetails> unmet = unmet_needs(tasks, plan.nodes, profiles, rules);
  add_specialists_for(unmet, root, profiles, rules, specialists);
  if (specialists.empty()) return plan;
  JobPlan second = Planner(root, epoch, profiles, rules, incumbency, std::move(specialists)).plan(tasks);
  const bool better = std::pair(std::popcount(kinds_without_holder(second, tasks, rules)),
                                unmet_needs(tasks, second.nodes, profiles, rules).size()) <
                      std::pair(std::popcount(vacant), unmet.size());
  return better ? std::move(second) : std::move(plan);
}

}  // namespace conclave
