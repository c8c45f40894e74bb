#include "engine/network/trunk_loads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <numeric>

#include "core/text/wording.hpp"

namespace conclave {

void TrunkLoads::add(const TrunkCrossing& crossing) {
  const Time until = std::min(crossing.ends, simulation_.stop_at);
  if (crossing.begins >= simulation_.stop_at) return;
  while (until.time_since_epoch() / slice_ >= std::int64_t{kSlices}) stretch_to(slice_ * 2);
  if (loads_.size() <= crossing.trunk) loads_.resize(simulation_.routes.trunks.size());
  if (!loads_[crossing.trunk]) loads_[crossing.trunk] = std::make_unique<Load>();
  Load& load = *loads_[crossing.trunk];
  // Rounded up to each instant, not in each slice: so the sum of two is what one of twice the length has.
  const auto carried_by = [&](Time at) -> std::uint64_t {
    __extension__ using Wide = unsigned __int128;
    at = std::min(at, simulation_.stop_at);
    if (at <= crossing.begins) return 0;
    if (at >= crossing.ends) return crossing.bytes;
    return static_cast<std::uint64_t>(static_cast<Wide>(crossing.bytes) * (at - crossing.begins).count() /
                                      (crossing.ends - crossing.begins).count());
  };
  const std::uint64_t all = carried_by(kNever);
  std::uint64_t before = 0;
  for (std::int64_t i = crossing.begins.time_since_epoch() / slice_, last = until.time_since_epoch() / slice_;
       i <= last; i++) {
    const std::uint64_t by_now = i < last ? carried_by(Time(slice_ * (i + 1))) : all;
    load.slices[static_cast<std::size_t>(i)] += by_now - before;
    before = by_now;
  }
  if (simulation_.tcp) return;  // the queue is real

  load.queue.advance(settled_, capacity(crossing.trunk));
  const std::int64_t first = crossing.begins.time_since_epoch() / kLoadSlice,
                     last = until.time_since_epoch() / kLoadSlice;
  const auto in_first = static_cast<std::int64_t>(first < last ? carried_by(Time(kLoadSlice * (first + 1))) : all);
  load.queue.changes[first].bytes += in_first;
  if (first == last) return;
  const std::int64_t between = last - first - 1;
  const std::int64_t rate =
      between == 0 ? 0 : (static_cast<std::int64_t>(carried_by(Time(kLoadSlice * last))) - in_first) / between;
  load.queue.changes[first + 1].rate += rate;
  FluidQueue::Change& end = load.queue.changes[last];
  end.rate -= rate;
  end.bytes += static_cast<std::int64_t>(all) - in_first - rate * between;
}

/// `capacity` is in bytes per slice.
void TrunkLoads::FluidQueue::advance(std::int64_t before, double capacity) {
  const auto pass = [&](std::int64_t slices, std::int64_t each) {
    bytes = std::max(0.0, bytes + static_cast<double>(slices) * (static_cast<double>(each) - capacity));
    most_bytes = std::max(most_bytes, bytes);
  };
  for (; !changes.empty() && changes.begin()->first < before; changes.erase(changes.begin())) {
    const auto& [slice, change] = *changes.begin();
    pass(slice - next, rate);
    rate += change.rate;
    pass(1, rate + change.bytes);
    next = slice + 1;
  }
}

void TrunkLoads::stretch_to(Duration slice) {
  for (; slice_ < slice; slice_ *= 2) {
    for (const std::unique_ptr<Load>& load : loads_) {
      if (!load) continue;
      auto& slices = load->slices;
      for (std::size_t i = 0; i < kSlices / 2; i++) slices[i] = slices[2 * i] + slices[2 * i + 1];
      std::fill(slices.begin() + kSlices / 2, slices.end(), 0);
    }
  }
}

double TrunkLoads::capacity(std::size_t trunk) const {
  return simulation_.routes.trunks[trunk].bytes_per_second * seconds(kLoadSlice);
}

double TrunkLoads::peak(std::size_t trunk) const {
  const std::uint64_t most = *std::max_element(loads_[trunk]->slices.begin(), loads_[trunk]->slices.end());
  return static_cast<double>(most) / (simulation_.routes.trunks[trunk].bytes_per_second * seconds(slice_));
}

std::vector<TrunkUse> TrunkLoads::uses(Time until) const {
  const std::vector<Trunk>& trunks = simulation_.routes.trunks;
  std::vector<TrunkUse> uses;
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    if (!loads_[trunk] || trunks[trunk].host != Trunk::kShared) continue;
    const auto& slices = loads_[trunk]->slices;
    const std::uint64_t bytes = std::accumulate(slices.begin(), slices.end(), std::uint64_t{0});
    const double possible = trunks[trunk].bytes_per_second * seconds(until.time_since_epoch());
    uses.push_back({trunks[trunk].link, static_cast<double>(bytes) / possible, peak(trunk)});
  }
  return uses;
}

/// One warning describes the link with the highest peak, and counts the others.
void TrunkLoads::report(std::vector<Advisory>& warnings) const {
  constexpr double kFull = 1.001;  // a sender that queues there fills the link, to within rounding
  const std::vector<Trunk>& trunks = simulation_.routes.trunks;
  std::vector<std::string> links;
  std::size_t worst = 0;
  double worst_wait_s = 0;
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    if (!loads_[trunk] || trunks[trunk].host != Trunk::kShared) continue;
    FluidQueue queue = loads_[trunk]->queue;
    queue.advance(std::numeric_limits<std::int64_t>::max(), capacity(trunk));
    const double wait_s = std::min(queue.most_bytes / trunks[trunk].bytes_per_second, seconds(kLongestDuration));
    if (peak(trunk) <= kFull && wait_s < seconds(kLoadSlice)) continue;
    if (links.empty() || peak(trunk) > peak(worst)) {
      worst = trunk;
      worst_wait_s = wait_s;
    }
    links.push_back(trunks[trunk].link);
  }
  if (links.empty()) return;
  const std::string overload =
      peak(worst) > kFull ? fmt::format("{:.1f} times what it can carry, within {}, and messages did not wait for it",
                                        peak(worst), text(slice_))
                          : fmt::format("more than it can carry, and messages would have waited up to {} for it",
                                        rounded(Duration(static_cast<std::int64_t>(worst_wait_s * 1e9))));
  const std::string others =
      links.size() > 1
          ? fmt::format("; {} overloaded too", counted(links.size() - 1, "other link was", "other links were"))
          : "";
  warnings.push_back(
      {"overloaded_link",
       fmt::format("link `{}` was asked for {}: with `network: {{ transport: tcp }}` or `network: {{ model: flow }}` "
                   "they share it{}",
                   trunks[worst].link, overload, others),
       {{"link", trunks[worst].link}, {"peak_load", peak(worst)}, {"links", links}}});
}

}  // namespace conclave
