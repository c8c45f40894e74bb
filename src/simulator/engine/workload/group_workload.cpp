#include "simulator/engine/workload/group_workload.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/distribution.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

/// The nominal time between two arrivals of one agent, in nanoseconds. Each arrival is a burst.
double arrival_interval(const WorkloadSection& workload) {
  return static_cast<double>(workload.every.count()) * workload.burst.value_or(1);
}

/// Ends with the first request at or after `stop_at`, so that the run does not end early for lack of events.
std::vector<Time> generated_times(const WorkloadSection& workload, const RateProfile& profile, const Stream& draws,
                                  std::uint32_t rank, std::uint32_t agents, Time stop_at) {
  const bool staggered = workload.phase == ArrivalPhase::staggered;
  const bool poisson = workload.arrivals == ArrivalPattern::poisson;
  const double interval = arrival_interval(workload);
  const double gap = static_cast<double>(workload.every.count()) / agents;
  const double phase = workload.phase == ArrivalPhase::random ? unit_interval(draws.at(0)) : 0;
  const auto end = static_cast<double>(workload.duration.value_or(2 * kLongestDuration).count());
  const std::uint64_t requests = workload.requests_max.value_or(UINT64_MAX);

  std::vector<Time> times;
  double intervals = 0;
  for (std::uint64_t arrival = 0; times.size() < requests && (times.empty() || times.back() < stop_at); arrival++) {
    intervals = poisson ? intervals + draw_exponential(draws.at(arrival)) : phase + static_cast<double>(arrival);
    const std::uint64_t together = std::min<std::uint64_t>(workload.burst.value_or(1), requests - times.size());
    const auto earlier_in_stream = static_cast<double>(times.size() * agents + rank * together);
    const double nominal = staggered ? earlier_in_stream * gap : intervals * interval;
    const double elapsed = std::round(profile.time_of(nominal));
    if (elapsed >= end) break;

    const Time time(workload.start + Duration(static_cast<std::int64_t>(elapsed)));
    times.insert(times.end(), together, times.empty() ? time : std::max(time, times.back()));
  }
  return times;
}

/// A function from the random stream of a request to its size.
auto size_sampler(const WorkloadSection& workload) {
  const SizeSection& section = *workload.sizes;
  const DurationLaw law = section.distribution;
  const double shape = section.shape ? section.shape->value() : law == DurationLaw::normal ? 0.25 : 2.5;
  const double scale = static_cast<double>(workload.payload.bytes) / standard_mean(law, shape);
  return [law, shape, scale, cap = static_cast<double>(section.cap.bytes)](const Stream& own) {
    return static_cast<std::uint32_t>(std::min(std::round(scale * standard_variate(law, shape, own.at(0), own)), cap));
  };
}

std::vector<std::uint32_t> sampled_sizes(const WorkloadSection& workload, const Stream& draws, std::uint64_t count) {
  const auto sample = size_sampler(workload);
  std::vector<std::uint32_t> sizes(count);
  for (std::uint64_t i = 0; i < count; i++) sizes[i] = sample(draws.child(i));
  return sizes;
}

std::uint64_t most_rows_within(std::span<const Duration> times, Duration window) {
  std::size_t most = 0;
  for (std::size_t first = 0; first + most < times.size(); first++)
    while (first + most < times.size() && times[first + most] - times[first] <= window) most++;
  return most;
}

RateProfile offered_profile(const WorkloadSection& workload, Duration until_end) {
  const Duration offered = std::max(std::min(until_end, workload.duration.value_or(until_end)), Duration(1));
  return RateProfile(workload.profile).until(static_cast<double>(offered.count()));
}

/// The time from the start of the workload to the end of the run. It is negative if no request comes by then.
Duration time_for_offers(const WorkloadSection& workload, Time stop_at) {
  const Duration until_end = stop_at - Time(workload.start);
  const bool offers_nothing = workload.replay ? workload.replay->table.times.front() > until_end
                                              : offered_profile(workload, until_end).peak_factor() == 0;
  return offers_nothing ? std::min(until_end, Duration(-1)) : until_end;
}

std::uint64_t most_generated_within(const WorkloadSection& workload, const RateProfile& profile, std::uint32_t agents,
                                    Duration window) {
  if (is_unpaced(workload)) return workload.requests * agents;
  const auto length = static_cast<double>(std::min(window, workload.duration.value_or(window)).count());
  const double nominal = profile.most_nominal_within(length);

  const double each = nominal / arrival_interval(workload);
  const double in_turn = std::floor(nominal / (arrival_interval(workload) / agents)) + 1;
  const double in_step = (std::floor(each) + 1) * agents;
  const double independent = std::ceil(each * agents + 3 * std::sqrt(each * agents)) + 1;

  const double arrivals = workload.arrivals == ArrivalPattern::poisson ? independent
                          : workload.phase == ArrivalPhase::random     ? std::min(in_step, independent)
                          : workload.phase == ArrivalPhase::staggered  ? in_turn
                                                                       : in_step;
  const auto all = static_cast<double>(workload.requests * agents);
  return static_cast<std::uint64_t>(std::min(arrivals * workload.burst.value_or(1), all));
}

}  // namespace

GroupWorkload::GroupWorkload(const GroupSection& group, std::uint64_t seed, Time stop_at)
    : section_(*group.workload),
      count_(group.count),
      lists_times_(has_listed_times(section_)),
      periodic_{Time(section_.start), section_.every, section_.requests,
                static_cast<std::uint32_t>(section_.payload.bytes)},
      size_draws_(seed, "sizes of " + group.name),
      until_end_(time_for_offers(section_, stop_at)),
      offered_profile_(offered_profile(section_, until_end_)),
      agents_(lists_times_ || section_.sizes ? count_ : 0),
      largest_payload_bytes_(section_.payload.bytes),
      mean_payload_bytes_(periodic_.payload),
      last_offer_(lists_times_ ? periodic_.start : periodic_.at(periodic_.requests)) {
  if (section_.replay) {
    deal_rows();
  } else if (lists_times_) {
    const RateProfile profile(section_.profile);
    const Stream draws(seed, "arrivals of " + group.name);
    for (std::uint32_t rank = 0; rank < count_; rank++)
      agents_[rank].times = generated_times(section_, profile, draws.child(rank), rank, count_, stop_at);
  }
  if (section_.sizes) sample_sizes(stop_at);
  if (until_end_ < Duration::zero()) largest_payload_bytes_ = mean_payload_bytes_ = 0;

  for (const Listed& agent : agents_)
    if (!agent.times.empty()) last_offer_ = std::max(last_offer_, agent.times.back());
  declared_end_ = periodic_.start + declared_length();
  if (is_unpaced(section_) && !section_.requests_max) last_offer_ = declared_end_;
}

// Each request stands for one mean interval, so a steady workload reads as its own rate. Requests that all come at the
// start have no interval.
Duration GroupWorkload::declared_length() const {
  if (is_unpaced(section_)) return section_.duration.value_or(Duration::zero());
  if (last_offer_ == periodic_.start && !section_.duration) return Duration::zero();
  if (!lists_times_) return repeated(section_.every, section_.requests);

  Duration length = section_.duration.value_or(kLongestDuration);
  if (section_.replay) {
    const std::vector<Duration>& times = section_.replay->table.times;
    const auto gaps = std::max<std::int64_t>(std::ssize(times) - 1, 1);
    return std::min(length, times.back() + (times.back() - times.front()) / gaps);
  }
  if (!section_.requests_max) return length;

  const RateProfile profile(section_.profile);
  const auto end_at = [&](double nominal) {
    length = Duration(std::llround(std::min(profile.time_of(nominal), static_cast<double>(length.count()))));
  };
  if (section_.arrivals != ArrivalPattern::poisson) {
    end_at(static_cast<double>(*section_.requests_max) * static_cast<double>(section_.every.count()));
    return length;
  }

  // The group has its declared rate only until the first agent has had all its requests.
  for (const Listed& agent : agents_)
    if (agent.times.size() == *section_.requests_max)
      end_at(profile.nominal_at(static_cast<double>((agent.times.back() - periodic_.start).count())) +
             arrival_interval(section_) / count_);
  return length;
}

void GroupWorkload::deal_rows() {
  const ArrivalTable& table = section_.replay->table;
  for (std::size_t row = 0; row < table.times.size(); row++) {
    Listed& agent = agents_[row % count_];
    agent.times.push_back(periodic_.start + table.times[row]);
    if (!table.sizes.empty()) agent.sizes.push_back(table.sizes[row]);
    if (!table.tokens.empty()) agent.tokens.push_back(table.tokens[row]);
  }

  if (table.sizes.empty()) return;
  const auto sizes = std::span(table.sizes).first(std::max<std::size_t>(offered_rows().size(), 1));
  largest_payload_bytes_ = std::ranges::max(sizes);
  mean_payload_bytes_ = std::accumulate(sizes.begin(), sizes.end(), std::uint64_t{0}) / sizes.size();
}

std::span<const Duration> GroupWorkload::offered_rows() const {
  const std::vector<Duration>& times = section_.replay->table.times;
  return {times.begin(), std::ranges::upper_bound(times, until_end_)};
}

std::uint32_t GroupWorkload::sample_payload_bytes(std::uint32_t rank, std::uint64_t number) const {
  return section_.sizes ? size_sampler(section_)(size_draws_.child(rank).child(number - 1)) : periodic_.payload;
}

void GroupWorkload::sample_sizes(Time stop_at) {
  constexpr std::uint64_t kSampleMax = 1000;
  for (std::uint32_t rank = 0; rank < count_ && !is_unpaced(section_); rank++)
    agents_[rank].sizes =
        sampled_sizes(section_, size_draws_.child(rank), schedule(rank).before(stop_at + Duration(1)));

  const std::uint64_t offered = std::max<std::uint64_t>(most_within(until_end_), 1);
  const std::uint64_t sample = std::min({section_.requests * count_, offered, kSampleMax});
  largest_payload_bytes_ =
      std::max<std::uint64_t>(std::min(section_.payload, section_.sizes->cap).bytes,
                              std::ranges::max(sampled_sizes(section_, Stream(0, "largest size"), sample)));
}

std::span<const RecordedTokens> GroupWorkload::tokens(std::uint32_t rank) const {
  if (agents_.empty()) return {};
  return agents_[rank].tokens;
}

std::span<const RecordedJob> GroupWorkload::jobs() const {
  if (!section_.replay) return {};
  return section_.replay->table.jobs;
}

Duration GroupWorkload::peak_interval() const {
  if (is_unpaced(section_)) return Duration(1);
  const double interval = static_cast<double>(section_.every.count()) / offered_profile_.peak_factor();
  const auto longest = static_cast<double>(kLongestDuration.count());
  return section_.profile ? Duration(std::llround(std::clamp(interval, 1.0, longest))) : section_.every;
}

std::uint64_t GroupWorkload::most_within(Duration window) const {
  if (until_end_ < Duration::zero()) return 0;

  const std::scoped_lock lock(mutex_);
  const auto [known, fresh] = most_within_.try_emplace(window);
  if (fresh)
    known->second = section_.replay ? most_rows_within(offered_rows(), window)
                                    : most_generated_within(section_, offered_profile_, count_, window);
  return known->second;
}

std::uint64_t GroupWorkload::most_for_one_agent(Duration window) const {
  if (until_end_ < Duration::zero()) return 0;
  if (section_.replay) return (most_within(window) + count_ - 1) / count_;
  return most_generated_within(section_, offered_profile_, 1, window);
}

}  // namespace conclave
