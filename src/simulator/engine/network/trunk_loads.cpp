#include "simulator/engine/network/trunk_loads.hpp"

#include <algorithm>
#include <cmath>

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
    add_evenly({crossing.trunk, static_cast<std::uint64_t>(std::llround(bytes)), from, until});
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

  // The bytes are rounded at each instant and not in each slice, so two slices sum to what one of twice the length has.
  const auto carried_by = [&](Time at) -> std::int64_t {
    __extension__ using Wide = unsigned __int128;
    at = std::min(at, simulation_.ending.stop_at());
    if (at <= crossing.begins) return 0;
    if (at >= crossing.ends) return static_cast<std::int64_t>(crossing.bytes);
    return static_cast<std::int64_t>(static_cast<Wide>(crossing.bytes) * (at - crossing.begins).count() /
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

double TrunkLoads::peak(std::size_t trunk) const {
  return loads_[trunk]->bytes.peak(simulation_.topology.routes.trunks[trunk].bytes_per_second);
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

}  // namespace conclave
