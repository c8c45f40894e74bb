#include "words/auction/best_bundles.hpp"

#include <algorithm>
#include <map>

#include "words/auction/best_assignment.hpp"

namespace conclave {

namespace {

constexpr std::size_t kPairingsMax = 1'000'000;
constexpr std::size_t kRoutedTasksMax = 12;
constexpr std::size_t kRouteMax = 4;

/// An agent takes as many tasks as it has capacity.
std::optional<Millionths> best_places(const std::vector<std::shared_ptr<const BundlesBegun>>& agents) {
  std::vector<Pairing> pairings;
  std::map<std::uint32_t, Places> places;
  for (std::uint32_t rank = 0; rank < agents.size(); rank++) {
    const std::vector<Millionths>& scores = agents[rank]->worth.scores;
    if (pairings.size() + scores.size() > kPairingsMax) return std::nullopt;

    places[rank].most = std::min<std::int64_t>(agents[rank]->capacity, std::ssize(scores));
    for (std::uint32_t task = 0; task < scores.size(); task++) pairings.push_back({rank, task, scores[task]});
  }
  return best_assignment(pairings, places).gain;
}

/// By set of tasks, the worth of the best route through them; 0 where there are too many.
void best_routes(const BundlesBegun& agent, TaskRoute& route, std::size_t set, std::vector<Millionths>& by_set) {
  by_set[set] = std::max(by_set[set], agent.worth.of(route));
  if (route.size() == agent.capacity) return;
  for (std::size_t task = 0; task < agent.worth.scores.size(); task++) {
    if (set >> task & 1) continue;
    route.push_back(task);
    best_routes(agent, route, set | std::size_t{1} << task, by_set);
    route.pop_back();
  }
}

}  // namespace

std::optional<Millionths> best_bundles(const std::vector<std::shared_ptr<const BundlesBegun>>& agents) {
  if (agents.empty()) return 0;
  const std::size_t tasks = agents.front()->worth.scores.size();
  if (std::none_of(agents.begin(), agents.end(), [](const auto& agent) { return agent->worth.journey.has_value(); }))
    return best_places(agents);
  if (tasks > kRoutedTasksMax) return std::nullopt;
  std::vector<Millionths> best(std::size_t{1} << tasks, 0);  // most that the agents so far make of these tasks
  for (const auto& agent : agents) {
    if (std::min<std::size_t>(agent->capacity, tasks) > kRouteMax) return std::nullopt;
    std::vector<Millionths> own(best.size(), 0);
    TaskRoute route;
    best_routes(*agent, route, 0, own);
    for (std::size_t set = best.size(); set-- > 1;)
      for (std::size_t part = set; part > 0; part = (part - 1) & set)
        best[set] = std::max(best[set], best[set ^ part] + own[part]);
  }
  return best.back();
}

}  // namespace conclave
