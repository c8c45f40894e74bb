#include "simulator/engine/network/link_rate.hpp"

#include <algorithm>

namespace conclave {

LinkRate::Period LinkRate::limited_at(Time time) const {
  const auto next_to_end = std::ranges::upper_bound(cuts_, time, {}, &BandwidthCut::until);
  if (next_to_end == cuts_.end()) return {nominal_, kNever};
  if (time < next_to_end->from) return {nominal_, next_to_end->from};
  return {slower(nominal_, next_to_end->rate), next_to_end->until};
}

Duration LinkRate::limited_crossing(std::uint64_t bytes, Time begins) const {
  const Period first = at(begins);
  const Duration at_first_rate = first.rate.of(bytes);
  if (begins + at_first_rate <= first.until || bytes >= kIndivisibleBytes) return at_first_rate;
  return crossing_of_parts(bytes * SerialisationRate::kPartsOfByte, begins);
}

Duration LinkRate::crossing_of_parts(std::uint64_t parts, Time begins) const {
  for (Time time = begins;;) {
    const Period period = at(time);
    const Time ends = time + period.rate.of_parts(parts);
    if (ends <= period.until) return ends - begins;

    parts -= std::min(parts, period.rate.parts_in(period.until - time));
    time = period.until;
  }
}

std::uint64_t LinkRate::parts_between(Time from, Time until) const {
  std::uint64_t parts = 0;
  while (from < until) {
    const Period period = at(from);
    const Time ends = std::min(period.until, until);
    parts += std::min(period.rate.parts_in(ends - from), UINT64_MAX - parts);
    from = ends;
  }
  return parts;
}

}  // namespace conclave
