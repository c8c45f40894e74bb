#include "simulator/engine/network/trunk_loads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

/// Returns the first outage of a link, or of the pair of links that it is a half of, that ends after this time.
const Outage* next_outage_of_link(const OutageSchedule& outages, const std::string& link, Time time) {
  auto known = outages.links.find(link);
  if (known == outages.links.end() && (link.ends_with("_UP") || link.ends_with("_DOWN")))
    known = outages.links.find(link.substr(0, link.rfind('_')));
  return known == outages.links.end() ? nullptr : first_ending_after(known->second, time);
}

}  // namespace

void TrunkLoads::add(const TrunkCrossing& crossing) {
  if (simulation_.topology.has_constant_trunks() || crossing.begins == crossing.ends) return add_evenly(crossing);

  // Each part is converted to the bytes that would take as long at the trunk's best rate.
  constexpr double kBytesMax = 1e17;
  const Trunk& trunk = simulation_.topology.routes.trunks[crossing.trunk];
  const LinkRate rate = simulation_.topology.changing_links.rate_of(trunk);

  // Messages follow the trunk's rate, so their load is the same in all periods. A burst of TCP fills the link.
  const double possible = std::max(1.0, static_cast<double>(rate.parts_between(crossing.begins, crossing.ends)));
  const double load =
      simulation_.network.tcp ? 1 : static_cast<double>(crossing.bytes) * SerialisationRate::kPartsOfByte / possible;

  for (Time from = crossing.begins; from < crossing.ends;) {
    const Outage* outage = next_outage_of_link(simulation_.topology.outages, trunk.link, from);
    if (outage && outage->from <= from) {
      from = outage->until;
      continue;
    }

    const LinkRate::Period period = rate.at(from);
    const Time until = std::min({period.until, crossing.ends, outage ? outage->from : kNever});
    const double bytes = std::min(load * trunk.bytes_per_second * seconds(until - from), kBytesMax);
    add_evenly({crossing.trunk, static_cast<std::uint64_t>(std::llround(bytes)), from, until, crossing.is_taken_back});
    from = until;
  }
}

void TrunkLoads::add_evenly(const TrunkCrossing& crossing) {
  const Time until = std::min(crossing.ends, simulation_.ending.stop_at());
  if (crossing.begins >= simulation_.ending.stop_at()) return;

  if (until.time_since_epoch() >= slice_ * std::int64_t{kLoadSlices}) stretch_to(load_slice_at(until));
  if (loads_.size() <= crossing.trunk) loads_.resize(simulation_.topology.routes.trunks.size());
  if (!loads_[crossing.trunk]) loads_[crossing.trunk] = std::make_unique<Load>();
  Load& load = *loads_[crossing.trunk];
  load.bytes.stretch_to(slice_);
  load.last = std::max(load.last, until - until.time_since_epoch() % kLoadSlice);

  const std::int64_t sign = crossing.is_taken_back ? -1 : 1;
  // The bytes are rounded at each instant and not in each slice, so two slices sum to what one of twice the length has.
  const auto carried_by = [&](Time at) -> std::int64_t {
    __extension__ using Wide = unsigned __int128;
    at = std::min(at, simulation_.ending.stop_at());
    if (at <= crossing.begins) return 0;
    if (at >= crossing.ends) return sign * static_cast<std::int64_t>(crossing.bytes);
    return sign * static_cast<std::int64_t>(static_cast<Wide>(crossing.bytes) * (at - crossing.begins).count() /
                                            (crossing.ends - crossing.begins).count());
  };

  const std::int64_t all = carried_by(kNever);
  std::int64_t before = 0;
  for (std::int64_t i = crossing.begins.time_since_epoch() / slice_, last = until.time_since_epoch() / slice_;
       i <= last; i++) {
    const std::int64_t by_now = i < last ? carried_by(Time(slice_ * (i + 1))) : all;
    load.bytes.add(Time(slice_ * i), by_now - before);
    before = by_now;
  }
  if (simulation_.network.tcp) return;  // TCP models the queue itself.

  load.queue.advance(settled_, capacity(crossing.trunk));
  const std::int64_t first = crossing.begins.time_since_epoch() / kLoadSlice,
                     last = until.time_since_epoch() / kLoadSlice;
  const std::int64_t in_first = first < last ? carried_by(Time(kLoadSlice * (first + 1))) : all;
  load.queue.changes[first].bytes += in_first;
  if (first == last) return;

  const std::int64_t between = last - first - 1;
  const std::int64_t rate = between == 0 ? 0 : (carried_by(Time(kLoadSlice * last)) - in_first) / between;
  load.queue.changes[first + 1].rate += rate;
  FluidQueue::Change& end = load.queue.changes[last];
  end.rate -= rate;
  end.bytes += all - in_first - rate * between;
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
  slice_ = slice;
  for (const std::unique_ptr<Load>& load : loads_)
    if (load) load->bytes.stretch_to(slice);
}

/// Messages are added when they are queued, so some may cross after `until`. A slice counts as evenly loaded.
double TrunkLoads::bytes_before(const Load& load, Time until) const {
  double bytes = 0;
  Time begins = kStartOfRun;
  for (const std::int64_t amount : load.bytes.amounts()) {
    const Time ends = std::min(begins + slice_, load.last);
    if (ends <= until) {
      bytes += static_cast<double>(amount);
    } else if (begins < until) {
      bytes += static_cast<double>(amount) * seconds(until - begins) / seconds(ends - begins);
    }
    begins += slice_;
  }
  return std::max(bytes, 0.0);
}

double TrunkLoads::capacity(std::size_t trunk) const {
  return simulation_.topology.routes.trunks[trunk].bytes_per_second * seconds(kLoadSlice);
}

double TrunkLoads::peak(std::size_t trunk) const {
  return loads_[trunk]->bytes.peak(simulation_.topology.routes.trunks[trunk].bytes_per_second);
}

double TrunkLoads::peak_with_flows(const std::string& link, LoadSlices<double> flows_busy_s) const {
  const RouteTable& routes = simulation_.topology.routes;
  const auto trunk = routes.trunk_places.find(link);
  if (trunk == routes.trunk_places.end() || trunk->second >= loads_.size() || !loads_[trunk->second])
    return flows_busy_s.peak(1);

  flows_busy_s.stretch_to(slice_);
  Time begins = kStartOfRun;
  for (const std::int64_t bytes : loads_[trunk->second]->bytes.amounts()) {
    flows_busy_s.add(begins, static_cast<double>(bytes) / routes.trunks[trunk->second].bytes_per_second);
    begins += slice_;
  }

  // Flows get only what messages leave. They may yield it a little later, in another slice.
  return std::max(peak(trunk->second), std::min(flows_busy_s.peak(1), 1.0));
}

std::vector<TrunkUse> TrunkLoads::uses(Time until) const {
  const std::vector<Trunk>& trunks = simulation_.topology.routes.trunks;
  std::vector<TrunkUse> uses;
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    if (!loads_[trunk] || trunks[trunk].host != Trunk::kShared) continue;
    const double possible = trunks[trunk].bytes_per_second * seconds(until.time_since_epoch());
    uses.push_back({trunks[trunk].link, bytes_before(*loads_[trunk], until) / possible, peak(trunk)});
  }
  return uses;
}

/// One warning describes the link with the highest peak, and counts the others.
void TrunkLoads::report(Advisories& advisories) const {
  constexpr double kFull = 1.001;  // a sender that queues there fills the link, to within rounding

  const std::vector<Trunk>& trunks = simulation_.topology.routes.trunks;
  std::vector<std::string> links;
  std::size_t worst = 0;
  double worst_wait_s = 0;
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    if (!loads_[trunk] || trunks[trunk].host != Trunk::kShared) continue;
    if (trunks[trunk].has_one_queue && !simulation_.topology.changing_links.changes_rate(trunks[trunk])) continue;

    FluidQueue queue = loads_[trunk]->queue;
    queue.advance(std::numeric_limits<std::int64_t>::max(), capacity(trunk));
    const double wait_s = std::min(queue.most_bytes / trunks[trunk].bytes_per_second, seconds(kLongestDuration));
    // Under a profile the times of crossings are approximate, so only a queue shows an overload.
    const bool is_peak_harmless =
        peak(trunk) <= kFull || simulation_.topology.changing_links.changes_rate(trunks[trunk]);
    if (is_peak_harmless && wait_s < seconds(kLoadSlice)) continue;
    if (links.empty() || peak(trunk) > peak(worst)) {
      worst = trunk;
      worst_wait_s = wait_s;
    }
    links.push_back(trunks[trunk].link);
  }
  if (links.empty()) return;

  const std::string overload =
      peak(worst) > kFull
          ? fmt::format("{:.1f} times within {}", peak(worst), text(slice_))
          : fmt::format("by a queue of up to {}", rounded(Duration(static_cast<std::int64_t>(worst_wait_s * 1e9))));
  const std::string others =
      links.size() > 1
          ? fmt::format("; {} overloaded too", counted(links.size() - 1, "other link was", "other links were"))
          : "";
  advisories.warn("overloaded_link",
                  fmt::format("link `{}` was overloaded {}, which this model ignores, so the latencies are too "
                              "short; with `network: {{ transport: tcp }}` or `network: {{ model: flow }}` "
                              "messages share it{}",
                              trunks[worst].link, overload, others),
                  {{"link", trunks[worst].link}, {"peak_load", peak(worst)}, {"links", links}});
}

}  // namespace conclave
