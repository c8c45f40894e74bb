#include "protocols/hierarchy/root/assignment.hpp"

#include <algorithm>

#include "words/auction/best_assignment.hpp"

namespace conclave {

namespace {

/// Rounds of the relaxation at most. Without resources there is one.
constexpr int kRelaxationsMax = 60;

/// What agents have left, as roles are given to them.
class Room {
 public:
  explicit Room(const AssignmentProblem& problem)
      : problem_(problem), slots_(problem.slots), capacities_(problem.capacities) {}

  bool takes(std::size_t role, std::size_t agent) const {
    if (slots_[agent] == 0 || problem_.cost(role, agent) < 0) return false;
    for (std::size_t k = 0; k < problem_.resources; k++)
      if (demand(role, k) > capacities_[agent * problem_.resources + k]) return false;
    return true;
  }
  void take(std::size_t role, std::size_t agent) {
    slots_[agent]--;
    for (std::size_t k = 0; k < problem_.resources; k++) capacities_[agent * problem_.resources + k] -= demand(role, k);
  }

 private:
  std::uint64_t demand(std::size_t role, std::size_t k) const {
    return problem_.demands[role * problem_.resources + k];
  }

  const AssignmentProblem& problem_;
  std::vector<std::uint64_t> slots_;
  std::vector<std::uint64_t> capacities_;
};

/// Fills what is empty of a role up to a number of holders, cheapest agents first, of equal ones the first.
void fill(const AssignmentProblem& problem, std::size_t role, std::uint64_t wanted, std::int64_t dearest, Room& room,
          std::vector<std::uint32_t>& holders) {
  if (holders.size() >= wanted) return;
  std::vector<std::uint32_t> order;
  for (std::uint32_t agent = 0; agent < problem.agents; agent++)
    if (room.takes(role, agent) && std::find(holders.begin(), holders.end(), agent) == holders.end())
      order.push_back(agent);
  std::stable_sort(order.begin(), order.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return problem.cost(role, a) < problem.cost(role, b); });
  for (const std::uint32_t agent : order) {
    if (holders.size() >= wanted || problem.cost(role, agent) >= dearest) break;
    room.take(role, agent);
    holders.push_back(agent);
  }
  std::sort(holders.begin(), holders.end());
}

/// What no role can do without comes first, then the rest.
void fill(const AssignmentProblem& problem, Room& room, std::vector<std::vector<std::uint32_t>>& holders) {
  for (const bool least : {true, false})
    for (std::size_t role = 0; role < problem.roles(); role++)
      fill(problem, role, least ? problem.least(role) : problem.counts[role], problem.penalty(role, least), room,
           holders[role]);
}

/// Costs with the resources priced in.
std::vector<std::int64_t> priced(const AssignmentProblem& problem, const std::vector<std::int64_t>& prices) {
  std::vector<std::int64_t> costs = problem.costs;
  if (problem.resources == 0) return costs;
  for (std::size_t role = 0; role < problem.roles(); role++)
    for (std::size_t agent = 0; agent < problem.agents; agent++)
      for (std::size_t k = 0; costs[role * problem.agents + agent] >= 0 && k < problem.resources; k++)
        costs[role * problem.agents + agent] +=
            static_cast<std::int64_t>(problem.demands[role * problem.resources + k]) *
            prices[agent * problem.resources + k];
  return costs;
}

struct Flow {
  std::vector<std::vector<std::uint32_t>> holders;
  std::vector<std::int64_t> role_prices;
  std::vector<std::int64_t> agent_prices;
};

/// The optimum without regard to resources: what it gains to give a role to an agent is what an empty place costs less
/// what this one does.
Flow solve_flow(const AssignmentProblem& problem, const std::vector<std::int64_t>& costs) {
  std::vector<Pairing> pairings;
  std::map<std::uint32_t, Places> places;
  std::map<std::uint32_t, std::int64_t> slots;
  for (std::uint32_t agent = 0; agent < problem.agents; agent++)
    slots[agent] = static_cast<std::int64_t>(problem.slots[agent]);
  for (std::uint32_t role = 0; role < problem.roles(); role++) {
    const std::int64_t empty = problem.penalty(role, false);
    places[role] = {static_cast<std::int64_t>(problem.counts[role]), static_cast<std::int64_t>(problem.least(role)),
                    problem.penalty(role, true) - empty};
    for (std::uint32_t agent = 0; agent < problem.agents; agent++)
      if (const std::int64_t cost = costs[role * problem.agents + agent]; cost >= 0)
        pairings.push_back({role, agent, empty - cost});
  }
  const Matching best = best_assignment(pairings, places, slots);
  Flow flow{std::vector<std::vector<std::uint32_t>>(problem.roles()), {}, std::vector<std::int64_t>(problem.agents)};
  for (const std::size_t i : best.chosen) flow.holders[pairings[i].left].push_back(pairings[i].right);
  for (std::uint32_t role = 0; role < problem.roles(); role++) {
    const auto price = best.left_prices.find(role);
    flow.role_prices.push_back(problem.penalty(role, false) - (price == best.left_prices.end() ? 0 : price->second));
  }
  for (const auto& [agent, price] : best.right_prices) flow.agent_prices[agent] = price;
  return flow;
}

/// What of a flow fits into the capacities, and what else can be had in its place.
RoleAssignment repaired(const AssignmentProblem& problem, const Flow& flow) {
  Room room(problem);
  RoleAssignment assignment{std::vector<std::vector<std::uint32_t>>(problem.roles()), 0};
  for (std::size_t role = 0; role < problem.roles(); role++)
    for (const std::uint32_t agent : flow.holders[role]) {
      if (!room.takes(role, agent)) continue;
      room.take(role, agent);
      assignment.holders[role].push_back(agent);
    }
  fill(problem, room, assignment.holders);
  assignment.cost = cost_of(problem, assignment.holders);
  return assignment;
}

/// Raises the price of what is asked too much of, and lowers the others. False if nothing is.
bool move_prices(const AssignmentProblem& problem, const Flow& flow, std::int64_t step,
                 std::vector<std::int64_t>& prices) {
  std::vector<std::int64_t> excess(prices.size());
  for (std::size_t i = 0; i < prices.size(); i++) excess[i] = -static_cast<std::int64_t>(problem.capacities[i]);
  for (std::size_t role = 0; role < problem.roles(); role++)
    for (const std::uint32_t agent : flow.holders[role])
      for (std::size_t k = 0; k < problem.resources; k++)
        excess[agent * problem.resources + k] +=
            static_cast<std::int64_t>(problem.demands[role * problem.resources + k]);
  bool moved = false;
  for (std::size_t i = 0; i < prices.size(); i++) {
    const std::int64_t capacity = std::max<std::int64_t>(1, static_cast<std::int64_t>(problem.capacities[i]));
    const std::int64_t next = std::max<std::int64_t>(0, prices[i] + step * excess[i] / capacity);
    moved = moved || next != prices[i];
    prices[i] = next;
  }
  return moved;
}

}  // namespace

std::int64_t cost_of(const AssignmentProblem& problem, const std::vector<std::vector<std::uint32_t>>& holders) {
  std::int64_t cost = 0;
  for (std::size_t role = 0; role < problem.roles(); role++) {
    for (const std::uint32_t agent : holders[role]) cost += problem.cost(role, agent);
    cost += problem.cost_of_empty(role, holders[role].size());
  }
  return cost;
}

std::int64_t bound_of(const AssignmentProblem& problem, const DualCertificate& prices) {
  std::int64_t bound = 0;
  for (std::size_t role = 0; role < problem.roles(); role++) {
    // At this price the cheapest is to fill all places, none, or the least that there must be.
    std::int64_t cheapest = problem.cost_of_empty(role, 0);
    for (const std::uint64_t filled : {problem.least(role), problem.counts[role]})
      cheapest = std::min(cheapest,
                          problem.cost_of_empty(role, filled) + static_cast<std::int64_t>(filled) * prices.roles[role]);
    bound += cheapest;
  }
  for (std::size_t agent = 0; agent < problem.agents; agent++)
    bound -= static_cast<std::int64_t>(problem.slots[agent]) * prices.agents[agent];
  for (std::size_t i = 0; i < prices.resources.size(); i++)
    bound -= static_cast<std::int64_t>(problem.capacities[i]) * prices.resources[i];
  const std::vector<std::int64_t> costs = priced(problem, prices.resources);
  for (std::size_t role = 0; role < problem.roles(); role++)
    for (std::size_t agent = 0; agent < problem.agents; agent++) {
      const std::int64_t cost = costs[role * problem.agents + agent];
      if (cost >= 0) bound -= std::max<std::int64_t>(0, prices.roles[role] - prices.agents[agent] - cost);
    }
  return bound;
}

RoleAssignment assign_greedily(const AssignmentProblem& problem) {
  Room room(problem);
  RoleAssignment assignment{std::vector<std::vector<std::uint32_t>>(problem.roles()), 0};
  fill(problem, room, assignment.holders);
  assignment.cost = cost_of(problem, assignment.holders);
  return assignment;
}

Solution assign_optimally(const AssignmentProblem& problem) {
  Solution best;
  std::vector<std::int64_t> prices(problem.agents * problem.resources);
  std::int64_t step =
      problem.penalties.empty()
          ? 0
          : static_cast<std::int64_t>(*std::max_element(problem.penalties.begin(), problem.penalties.end()));
  for (int round = 0; round < kRelaxationsMax; round++) {
    const Flow flow = solve_flow(problem, priced(problem, prices));
    RoleAssignment found = repaired(problem, flow);
    DualCertificate certificate{0, flow.role_prices, flow.agent_prices, prices};
    certificate.bound = bound_of(problem, certificate);
    if (round == 0 || found.cost < best.assignment.cost) best.assignment = std::move(found);
    if (round == 0 || certificate.bound > best.certificate.bound) best.certificate = std::move(certificate);
    if (problem.resources == 0 || best.certificate.bound == best.assignment.cost) break;
    if (!move_prices(problem, flow, step, prices)) break;
    step = std::max<std::int64_t>(1, step * 7 / 8);
  }
  return best;
}

}  // namespace conclave
