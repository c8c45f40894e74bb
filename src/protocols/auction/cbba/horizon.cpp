#include "protocols/auction/cbba/horizon.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <queue>
#include <tuple>

#include "core/distribution.hpp"
#include "protocols/auction/cbba/places.hpp"

namespace conclave {

namespace {

/// The smallest rectangle around some places. The distances require that it holds one.
class PlaceBounds {
 public:
  void add(Point2 place) {
    low_ = {std::min(low_.x, place.x), std::min(low_.y, place.y)};
    high_ = {std::max(high_.x, place.x), std::max(high_.y, place.y)};
  }
  /// Adds the place, or the whole area if the place is random.
  void add(const std::optional<Place>& place, const GroupPlaces* places) {
    if (place) return add(to_point(*place));
    add({0, 0});
    add(places && places->area ? *places->area : Point2{1, 1});
  }

  double longest_distance(const PlaceBounds& other) const {
    const double x = std::max(high_.x - other.low_.x, other.high_.x - low_.x);
    const double y = std::max(high_.y - other.low_.y, other.high_.y - low_.y);
    return std::sqrt(x * x + y * y);
  }

 private:
  static constexpr double kFar = std::numeric_limits<double>::infinity();
  Point2 low_{kFar, kFar};
  Point2 high_{-kFar, -kFar};
};

/// The properties of all tasks together.
struct BundleTaskSummary {
  PlaceBounds places;
  double mean_operations = 0;
  /// The smallest positive value of a task.
  Factor least_value{Factor::kMost};
};

BundleTaskSummary summarise_tasks(const CbbaOptions& options, const GroupPlaces* places) {
  const std::vector<BundleTask> plain(1);
  const std::vector<BundleTask>& rows = options.tasks.list.empty() ? plain : options.tasks.list;

  BundleTaskSummary summary;
  for (const BundleTask& row : rows) {
    summary.places.add(place_at(row.x, row.y), places);
    summary.mean_operations += static_cast<double>(row.operations.value_or(options.operations).flops);
    if (const Factor value = row.value.value_or(options.value); value > Factor())
      summary.least_value = std::min(summary.least_value, value);
  }
  summary.mean_operations /= static_cast<double>(rows.size());
  return summary;
}

/// Returns nothing if the agent's home is random.
std::optional<Place> stated_home(const CbbaOptions& options, const GroupPlaces* places, std::uint32_t rank) {
  if (places && rank < places->given.size() && !places->given[rank].points.empty())
    return to_place(places->given[rank].points.front().place);
  return rank < options.members.size() ? place_at(options.members[rank].x, options.members[rank].y) : std::nullopt;
}

BundlePace pace_of_agent(const CbbaOptions& options, const Deployment& deployment, const BundleTaskSummary& tasks,
                         std::uint32_t rank) {
  constexpr ComputeSpeed kUnknownHost{1'000'000'000};
  const AgentId agent = deployment.group.agents[rank];
  const ComputeSpeed host = deployment.estimate.of({agent, 1}).speed;
  const ComputeSpeed speed = options.speed.value_or(host.flops > 0 ? host : kUnknownHost);

  const GroupPlaces* places = places_of(deployment.roster, agent);
  const double crossing_s = places ? 1 / places->speed : seconds(options.crossing);
  PlaceBounds home;
  home.add(stated_home(options, places, rank), places);
  const double from_home_s = crossing_s * home.longest_distance(tasks.places);
  const double between_tasks_s = crossing_s * tasks.places.longest_distance(tasks.places);

  const bool is_tour = options.travel == Travel::tour;
  const auto own_capacity = rank < options.members.size() ? options.members[rank].capacity : std::nullopt;
  return {.capacity = own_capacity.value_or(options.capacity),
          .first_leg_s = from_home_s,
          .leg_s = is_tour ? between_tasks_s : 2 * from_home_s,
          .work_s = tasks.mean_operations / static_cast<double>(speed.flops),
          .plans_tour = is_tour && !options.continuous(deployment)};
}

/// Estimates how many tasks are unfinished at once. A workload adds one for each agent, and those that arrive faster
/// than the agents can do them.
std::uint32_t largest_backlog(const CbbaOptions& options, const Deployment& deployment,
                              const std::vector<BundlePace>& agents) {
  double task_s = 0;
  for (const BundlePace& agent : agents) task_s = std::max(task_s, agent.leg_s + agent.work_s);

  const AgentsEstimate workload = deployment.estimate.of(deployment.group.agents);
  const auto requests = static_cast<double>(workload.requests);
  const double excess = task_s > seconds(workload.every) ? 1 - seconds(workload.every) / task_s : 0;
  const double waiting = std::min(requests, workload.count + excess * requests);
  return static_cast<std::uint32_t>(std::min<double>(options.tasks.count + waiting, kBundleTasksMax));
}

/// False if some agent may be unable to do a task, or may not gain from it.
bool all_want_every_task(const CbbaOptions& options, Factor least_value) {
  if (options.costs.empty()) return options.cost_most <= least_value;

  const auto is_gainful = [&](const std::optional<Millionths>& cost) {
    return cost && *cost < static_cast<Millionths>(least_value.millionths);
  };
  return std::ranges::all_of(options.costs,
                             [&](const CostRow& row) { return std::ranges::all_of(row.costs, is_gainful); });
}

/// Returns the latest arrival if any agent may have to fill its bundle alone.
double latest_lone_arrival_s(const std::vector<BundlePace>& agents, std::uint32_t tasks) {
  double latest_s = 0;
  for (const BundlePace& agent : agents)
    latest_s = std::max(latest_s, agent.arrival_s(std::min(agent.capacity, tasks) - 1));
  return latest_s;
}

/// Returns a low score of a winner before the discount, in millionths. Without a bound on the costs, it is a tenth of
/// the value.
double low_winning_score(const CbbaOptions& options, Factor least_value) {
  const bool is_bounded = options.costs.empty() && options.cost_most < least_value;
  return static_cast<double>(is_bounded ? least_value.millionths - options.cost_most.millionths
                                        : least_value.millionths / 10);
}

/// Returns the half-life at which a score shrinks to `bid` millionths within this time.
Duration half_life_that_leaves(double bid, double score, double time_s) {
  const double halvings = natural_log(std::max(score / bid, 2.0)) / natural_log(2);
  return Duration(static_cast<std::int64_t>(std::min(time_s / halvings, seconds(kLongestDuration)) * 1e9));
}

}  // namespace

double BundlePace::arrival_s(std::uint32_t earlier_tasks) const {
  // The more places a rectangle holds, the closer they lie. A short path through k of them grows only with sqrt(k).
  const double tasks = earlier_tasks;
  const double legs = plans_tour ? std::min(tasks, std::sqrt(tasks + 1) + 1.25) : tasks;
  return first_leg_s + legs * leg_s + tasks * work_s;
}

double latest_shared_arrival_s(const std::vector<BundlePace>& agents, std::uint32_t tasks) {
  // Each entry holds an agent's next arrival, its position, and the number of its tasks so far.
  using Arrival = std::tuple<double, std::size_t, std::uint32_t>;
  std::priority_queue<Arrival, std::vector<Arrival>, std::greater<>> next;
  for (std::size_t position = 0; position < agents.size(); position++)
    next.emplace(agents[position].arrival_s(0), position, 0U);

  double latest_s = 0;
  for (std::uint32_t task = 0; task < tasks && !next.empty(); task++) {
    const auto [arrival_s, position, taken] = next.top();
    next.pop();
    latest_s = arrival_s;
    if (taken + 1 < agents[position].capacity) next.emplace(agents[position].arrival_s(taken + 1), position, taken + 1);
  }
  return latest_s;
}

void derive_half_life(CbbaOptions& options, const Deployment& deployment, Derivation& derivation) {
  // A bid of 100 millionths still tells scores apart that differ by 1%. One below 2 equals a bid that is rounded to 0.
  constexpr double kPreciseBid = 100, kLeastBid = 2;
  if (options.travel == Travel::none) return;

  const AgentRange group = deployment.group.agents;
  const BundleTaskSummary tasks = summarise_tasks(options, places_of(deployment.roster, group.first));
  std::vector<BundlePace> agents;
  for (std::uint32_t rank = 0; rank < group.count; rank++)
    agents.push_back(pace_of_agent(options, deployment, tasks, rank));

  const std::uint32_t backlog = largest_backlog(options, deployment, agents);
  if (backlog == 0) return;
  const double latest_s = all_want_every_task(options, tasks.least_value) ? latest_shared_arrival_s(agents, backlog)
                                                                          : latest_lone_arrival_s(agents, backlog);

  const double score = low_winning_score(options, tasks.least_value);
  const Duration wanted = half_life_that_leaves(kPreciseBid, score, latest_s);
  derivation.at_least("half_life", options.half_life, wanted);
  if (options.half_life >= half_life_that_leaves(kLeastBid, score, latest_s)) return;

  derivation.warn("half_life", fmt::format("is {}, so bids for the last tasks of a route can round to 0, and the "
                                           "lowest rank then wins; set it to at least {}",
                                           text(options.half_life), text(rounded_up(wanted))));
}

}  // namespace conclave
