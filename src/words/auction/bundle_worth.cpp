#include "words/auction/bundle_worth.hpp"

#include <algorithm>
#include <numeric>

#include "core/distribution.hpp"

namespace conclave {

Duration Journey::between(const Place& from, const Place& to) const {
  return Duration(static_cast<std::int64_t>(Place::distance(from, to) * static_cast<double>(crossing.count())));
}

std::vector<Duration> BundleWorth::arrivals(const TaskRoute& route) const {
  std::vector<Duration> times(route.size());
  if (!journey) return times;
  Duration now = journey->work ? journey->work->backlog : Duration();
  Place here = journey->home;
  for (std::size_t i = 0; i < route.size(); i++) {
    const Place& next = journey->places[route[i]];
    now += journey->between(here, next);
    times[i] = now;
    here = journey->shuttle ? journey->home : next;
    now = std::min(now + journey->work_at(route[i]) + journey->between(next, here), kLongestDuration);
  }
  return times;
}

std::vector<Millionths> BundleWorth::each_of(const TaskRoute& route) const {
  std::vector<Millionths> worths;
  for (const std::size_t task : route) worths.push_back(scores[task]);
  if (!journey) return worths;
  const std::vector<Duration> times = arrivals(route);
  for (std::size_t i = 0; i < route.size(); i++) {
    constexpr double kLogOfTwo = 0.693147180559945309;
    const double half_lives = static_cast<double>(times[i].count()) / static_cast<double>(journey->half_life.count());
    // Of no score is a millionth left after a thousand half-lives.
    const double share = half_lives < 1000 ? exponential_of(-kLogOfTwo * half_lives) : 0;
    worths[i] = static_cast<Millionths>(static_cast<double>(worths[i]) * share);
  }
  return worths;
}

Millionths BundleWorth::of(const TaskRoute& route) const {
  const std::vector<Millionths> worths = each_of(route);
  return std::accumulate(worths.begin(), worths.end(), Millionths{0});
}

BundleWorth::Insertion BundleWorth::best_insertion(const TaskRoute& route, std::size_t task) const {
  if (!journey) return {route.size(), scores[task]};
  const Millionths before = of(route);
  std::optional<Insertion> best;
  TaskRoute longer = route;
  longer.push_back(task);
  for (std::size_t at = route.size();; at--) {
    const Millionths gain = of(longer) - before;
    if (!best || gain > best->gain) best = {at, gain};
    if (at == 0) return *best;
    std::swap(longer[at], longer[at - 1]);
  }
}

}  // namespace conclave
