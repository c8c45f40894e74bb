#include "protocols/auction/cbba/builder.hpp"

#include <algorithm>
#include <optional>

namespace conclave {

void BundleBuilder::build(const Limits& limits) {
  while (bundle_.size() < limits.capacity) {
    std::optional<std::size_t> best;
    BundleWorth::Insertion best_way;
    for (std::size_t task = 0; task < worth_.scores.size(); task++) {
      if (beliefs_.winners[task] == self_ || worth_.scores[task] <= 0) continue;
      if (!limits.outbid && beliefs_.winners[task] != kNobody) continue;

      BundleWorth::Insertion way = worth_.best_insertion(route_, task);
      way.gain = std::max<Millionths>(way.gain, 1);  // a discounted score is never 0, but may be rounded to it
      if (best && way.gain <= best_way.gain) continue;
      if (!outbids(bid_for(way.gain), self_, beliefs_.bids[task], beliefs_.winners[task])) continue;
      best = task;
      best_way = way;
    }
    if (!best) return;

    beliefs_.bids[*best] = bid_for(best_way.gain);
    beliefs_.winners[*best] = self_;
    bundle_.push_back(*best);
    route_.insert(route_.begin() + static_cast<std::ptrdiff_t>(best_way.at), *best);
  }
}

/// On a journey, a bid never exceeds the previous bid of the bundle.
Millionths BundleBuilder::bid_for(Millionths gain) const {
  return worth_.journey && !bundle_.empty() ? std::min(gain, beliefs_.bids[bundle_.back()]) : gain;
}

void BundleBuilder::give_up_lost() {
  const auto lost = std::ranges::find_if(bundle_, [&](std::size_t task) { return beliefs_.winners[task] != self_; });
  if (lost == bundle_.end()) return;

  for (auto after = lost; after != bundle_.end(); ++after)
    if (beliefs_.winners[*after] == self_) beliefs_.clear(*after);
  bundle_.erase(lost, bundle_.end());
  trim_route();
}

void BundleBuilder::withdraw() {
  for (const std::size_t task : bundle_) beliefs_.clear(task);
  bundle_.clear();
  route_.clear();
}

TaskRoute BundleBuilder::take(std::size_t count) {
  TaskRoute taken = route_;
  bundle_.erase(bundle_.begin(), bundle_.begin() + static_cast<std::ptrdiff_t>(count));
  std::erase_if(taken, [&](std::size_t task) { return std::ranges::find(bundle_, task) != bundle_.end(); });
  trim_route();
  return taken;
}

void BundleBuilder::replace(std::size_t task, Millionths score, Place place, Duration work) {
  const std::size_t size = std::max(worth_.scores.size(), task + 1);
  worth_.scores.resize(size);
  beliefs_.bids.resize(size);

  beliefs_.winners.resize(size);
  worth_.scores[task] = score;
  beliefs_.clear(task);

  if (!worth_.journey) return;
  worth_.journey->places.resize(size);
  worth_.journey->places[task] = place;
  journey_work().tasks.resize(size);
  journey_work().tasks[task] = work;
}

void BundleBuilder::set_departure(Place place, Duration backlog) {
  worth_.journey->home = place;
  journey_work().backlog = backlog;
}

JourneyWork& BundleBuilder::journey_work() {
  std::optional<JourneyWork>& work = worth_.journey->work;
  if (!work) work = JourneyWork{};
  return *work;
}

void BundleBuilder::trim_route() {
  std::erase_if(route_, [&](std::size_t task) { return std::ranges::find(bundle_, task) == bundle_.end(); });
}

}  // namespace conclave
