#include "simulator/trace/counters/usage_history.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

double joules_until(const std::vector<UsageHistory::EnergyReading>& readings, Time at) {
  const auto next = std::ranges::lower_bound(readings, at, {}, &UsageHistory::EnergyReading::at);
  if (next == readings.end()) return readings.empty() ? 0 : readings.back().joules;
  if (next == readings.begin()) return next->joules;
  const UsageHistory::EnergyReading& before = *std::prev(next);
  return before.joules + (next->joules - before.joules) * seconds(at - before.at) / seconds(next->at - before.at);
}

}  // namespace

double total_joules(const std::vector<HostEnergy>& hosts) {
  double total = 0;
  for (const HostEnergy& host : hosts) total += host.joules;
  return total;
}

void UsageHistory::sample(Time at, const Sample& resources) {
  CONCLAVE_ASSERT(at >= end_);
  others_.add({end_, at}, resources.others);
  flows_.add({end_, at}, resources.flows);
  end_ = at;
}

void UsageHistory::close(Time end, const Sample& resources, std::vector<HostUse> hosts, std::vector<TrunkUse> links,
                         std::vector<MeteredHost> metered) {
  CONCLAVE_ASSERT(resources.others.size() == hosts.size() * kHostResources + links.size());
  if (end > end_) sample(end, resources);
  others_.close(end, resources.others);
  flows_.close(end, resources.flows);

  end_ = end;
  hosts_ = std::move(hosts);
  links_ = std::move(links);
  metered_ = std::move(metered);
}

void UsageHistory::Series::add(TimeWindow window, const std::vector<Busy>& totals) {
  CONCLAVE_ASSERT(totals.size() >= totals_.size());
  totals_.resize(totals.size());
  std::size_t used = totals.size();
  while (used > 0 && totals[used - 1].total_s == totals_[used - 1].total_s) used--;

  Slice slice{window, std::vector<float>(used)};
  for (std::size_t i = 0; i < used; i++) slice.busy_s[i] = static_cast<float>(totals[i].total_s - totals_[i].total_s);
  slices_.push_back(std::move(slice));
  totals_ = totals;
}

void UsageHistory::Series::close(Time end, const std::vector<Busy>& totals) {
  while (!slices_.empty() && slices_.back().window.from >= end) slices_.pop_back();
  if (!slices_.empty()) slices_.back().window.until = end;
  totals_ = totals;
}

double UsageHistory::Series::busy_s(std::size_t resource, TimeWindow period, bool& estimated) const {
  if (resource >= totals_.size() || totals_[resource].total_s == 0) return 0;
  const Busy& all = totals_[resource];
  if (all.last < period.from) return 0;

  double before = 0, inside = 0;
  for (auto slice = slices_.begin(); slice != slices_.end() && slice->window.from < period.until; ++slice) {
    const double busy = slice->of(resource);
    double& sum = slice->window.until <= period.from ? before : inside;
    sum += busy;

    // The use after the end of the period is estimated, at no more than the rate of the next slice.
    const Time last = std::min(slice->window.until, all.last);
    if (last <= period.until || busy <= 0) continue;
    double rate = busy / seconds(last - slice->window.from);
    if (const auto next = std::next(slice); next != slices_.end() && all.last > last)
      rate = std::min(rate, next->of(resource) / seconds(next->window.until - next->window.from));
    inside -= rate * seconds(last - period.until);
    estimated = estimated || rate > 0;
  }

  // The total has more digits than the slices, and includes what was charged only at the end of the run.
  return std::max(0.0, all.last <= period.until ? all.total_s - before : inside);
}

void UsageHistory::measure(TimeWindow period, Metrics& metrics) const {
  CONCLAVE_ASSERT(period.until <= end_);
  metrics.period = period;
  metrics.period_estimated = false;
  const double length = seconds(period.until - period.from);
  if (!(length > 0)) return;

  bool& estimated = metrics.period_estimated;
  const auto flows_s = [&](std::size_t resource) { return flows_.busy_s(resource, period, estimated); };
  const auto share = [&](std::size_t resource) {
    return (others_.busy_s(resource, period, estimated) + flows_s(resource)) / length;
  };

  std::vector<HostUse> hosts;
  for (std::size_t i = 0; i < hosts_.size(); i++) {
    if (hosts_[i].agents == 0) continue;
    HostUse& use = hosts.emplace_back(hosts_[i]);
    use.sending = share(i * kHostResources + kSending);
    use.receiving = share(i * kHostResources + kReceiving);
    use.handling = share(i * kHostResources + kHandling);
    use.computing = share(i * kHostResources + kComputing);
  }

  std::vector<TrunkUse> links = links_;
  for (std::size_t i = 0; i < links.size(); i++) links[i].mean = share(hosts_.size() * kHostResources + i);
  std::ranges::sort(links, {}, &TrunkUse::link);
  metrics.hosts = busiest(std::move(hosts));
  metrics.links = busiest(std::move(links));

  metrics.energy.clear();
  for (const auto& [host, readings] : metered_)
    metrics.energy.push_back({host, joules_until(readings, period.until) - joules_until(readings, period.from)});
}

}  // namespace conclave
