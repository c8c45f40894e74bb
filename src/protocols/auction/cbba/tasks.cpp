#include "protocols/auction/cbba/tasks.hpp"

#include <algorithm>

#include "core/distribution.hpp"

namespace conclave {

BundleTaskSource::BundleTaskSource(const CbbaOptions& options, const Deployment& deployment)
    : rules_(options),
      tasks_(options.tasks),
      capacity_(options.capacity),
      known_(costs_of(options.costs, deployment.group.agents.rank(deployment.self))),
      cost_draws_(Stream(deployment.seed, "bundle costs").child(deployment.roster.random_key(deployment.self))),
      place_draws_(deployment.seed, "places"),
      home_(random_place(place_draws_.child(0).child(deployment.roster.random_key(deployment.self)))) {
  if (const GroupPlaces* places = places_of(deployment.roster, deployment.self); places && travel() != Travel::none) {
    places_.area = places->area;
    home_ = to_place(planned_track(deployment.roster, deployment.self, deployment.seed).at(kStartOfRun));
    rules_.crossing = Duration(std::llround(1e9 / places->speed));
  }

  const std::uint32_t own = deployment.group.agents.rank(deployment.self);
  if (own >= options.members.size()) return;
  capacity_ = options.members[own].capacity.value_or(capacity_);
  home_ = place_at(options.members[own].x, options.members[own].y).value_or(home_);
}

BundleWorth BundleTaskSource::worth() const {
  BundleWorth worth;
  for (std::uint64_t task = 1; task <= tasks_.count; task++) worth.scores.push_back(score(task));
  if (rules_.travel == Travel::none) return worth;

  worth.journey = Journey{.home = home_,
                          .places = {},
                          .crossing = rules_.crossing,
                          .half_life = rules_.half_life,
                          .shuttle = rules_.travel == Travel::shuttle};
  for (std::uint64_t task = 1; task <= tasks_.count; task++) worth.journey->places.push_back(place(task));

  JourneyWork times;
  for (std::uint64_t task = 1; task <= tasks_.count; task++) times.tasks.push_back(work(task));
  if (std::ranges::any_of(times.tasks, [](Duration time) { return time > Duration(); }))
    worth.journey->work = std::move(times);
  return worth;
}

const BundleTask& BundleTaskSource::row(std::uint64_t task) const {
  static const BundleTask plain;
  return tasks_.list.empty() ? plain : tasks_.list[(task - 1) % tasks_.list.size()];
}

Millionths BundleTaskSource::score(std::uint64_t task) const {
  const std::uint64_t least = rules_.cost_least.millionths, most = rules_.cost_most.millionths;
  const std::optional<Millionths> cost =
      known_.any() ? known_.of(row(task).name, task)
                   : std::optional(static_cast<Millionths>(least + draw_below(cost_draws_.at(task - 1), most - least)));
  return cost ? static_cast<Millionths>(row(task).value.value_or(rules_.value).millionths) - *cost : 0;
}

Place BundleTaskSource::place(std::uint64_t task) const {
  return place_at(row(task).x, row(task).y).value_or(random_place(place_draws_.child(1).child(task - 1)));
}

std::uint64_t BundleTaskSource::operations(std::uint64_t task) const {
  return row(task).operations.value_or(rules_.operations).flops;
}

Duration BundleTaskSource::work(std::uint64_t task) const {
  constexpr ComputeSpeed kUnknownHost{1'000'000'000};
  const double time_ns =
      1e9 * static_cast<double>(operations(task)) / static_cast<double>(rules_.speed.value_or(kUnknownHost).flops);
  return Duration(static_cast<std::int64_t>(std::min(time_ns, static_cast<double>(kLongestDuration.count()))));
}

}  // namespace conclave
