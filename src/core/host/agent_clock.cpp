#include "core/host/agent_clock.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/clock.hpp"

namespace conclave {

namespace {

__extension__ using ClockProduct = __int128;

constexpr std::int64_t kTrueRatePpb = 1'000'000'000;

Time saturated_time(ClockProduct time_ns) {
  return Time(Duration(static_cast<std::int64_t>(std::min<ClockProduct>(time_ns, nanoseconds(kFarFuture)))));
}

}  // namespace

AgentClock::AgentClock(ClockError error, std::span<const ClockChange> changes) {
  CONCLAVE_ASSERT(error.drift_ppb > -kTrueRatePpb);
  std::vector<Time> starts{kStartOfRun};
  for (const ClockChange& change : changes) {
    starts.push_back(change.window.from);
    if (change.window.until != kNever) starts.push_back(change.window.until);
  }
  std::sort(starts.begin(), starts.end());
  starts.erase(std::unique(starts.begin(), starts.end()), starts.end());

  for (const Time from : starts) {
    ClockProduct rate = kTrueRatePpb + error.drift_ppb;
    Duration offset = error.offset;
    for (const ClockChange& change : changes) {
      if (!change.window.contains(from)) continue;
      rate = std::min(rate * change.rate.millionths / Factor::kOne, ClockProduct{kRateMax} * kTrueRatePpb);
      offset += change.step;
    }
    const Time local = segments_.empty() ? kStartOfRun : monotonic(from);
    segments_.push_back({from, local, static_cast<std::int64_t>(rate), offset});
  }
}

std::vector<AgentClock::Segment>::const_iterator AgentClock::segment_at(Time at) const {
  const auto before = [](Time time, const Segment& segment) { return time < segment.from; };
  return std::upper_bound(segments_.begin() + 1, segments_.end(), at, before) - 1;
}

Time AgentClock::monotonic(Time at) const {
  const Segment& segment = *segment_at(at);
  const ClockProduct elapsed = ClockProduct{nanoseconds(at - segment.from)} * segment.rate_ppb / kTrueRatePpb;
  return saturated_time(nanoseconds(segment.local) + elapsed);
}

Time AgentClock::reaches(Time local, Time from) const {
  if (monotonic(from) >= local) return from;

  auto segment = segment_at(from);
  while (segment + 1 != segments_.end() && (segment + 1)->local < local) ++segment;
  if (segment->rate_ppb == 0) return kNever;

  const ClockProduct missing = ClockProduct{nanoseconds(local - segment->local)} * kTrueRatePpb;
  const Time at = saturated_time(nanoseconds(segment->from) + (missing + segment->rate_ppb - 1) / segment->rate_ppb);
  return at < kFarFuture ? at : kNever;
}

std::optional<Time> AgentClock::next_step(Time at) const {
  for (auto segment = segment_at(at) + 1; segment != segments_.end(); ++segment)
    if (segment->wall_offset != (segment - 1)->wall_offset) return segment->from;
  return std::nullopt;
}

Time wall_time(const View& view) {
  return view.clock ? view.clock->clock.wall(true_time(view)) : view.now;
}

Time true_time_at(const View& view, Time local) {
  return view.clock ? std::min(view.clock->clock.reaches(local, kStartOfRun), kFarFuture) : local;
}

std::optional<Duration> until_wall_step(const View& view) {
  const std::optional<Time> step = view.clock ? view.clock->clock.next_step(true_time(view)) : std::nullopt;
  if (!step) return std::nullopt;
  // A slow clock shows the reading of the step before the step.
  return view.clock->clock.monotonic(*step) - view.now + Duration(1);
}

}  // namespace conclave
