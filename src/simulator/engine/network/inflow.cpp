#include "simulator/engine/network/inflow.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

Time Inflow::last_bit(const LinkRate& rate) const {
  const LinkRate::Period first = rate.at(first_bit_);
  const Time at_first_rate = first_bit_ + std::max(feed_.lasts, first.rate.of(bytes_));
  if (keeps_one_rate(first, at_first_rate)) return std::min(at_first_rate, kFarFuture);

  Downlink idle;
  return pass_in_periods(idle, rate, first_bit_ + feed_.lasts, feed_.lasts).through;
}

Inflow::Passed Inflow::pass(Downlink& link, const LinkRate& rate, Time now, Duration reach) const {
  CONCLAVE_ASSERT(first_bit_ + feed_.lasts <= now);
  const LinkRate::Period first = rate.at(first_bit_);
  const Duration takes = first.rate.of(bytes_);

  const Time through_at_latest = link.idle_for(takes, now) ? now : std::max(now, link.free_at()) + takes;
  if (!keeps_one_rate(first, through_at_latest)) return pass_in_periods(link, rate, now, reach);
  return {link.pass(takes, {first_bit_, now}, reach), takes};
}

bool Inflow::keeps_one_rate(const LinkRate::Period& first, Time until) const {
  return (feed_.is_even() && until <= first.until) || bytes_ >= LinkRate::kIndivisibleBytes;
}

Inflow::Passed Inflow::pass_in_periods(Downlink& link, const LinkRate& rate, Time now, Duration reach) const {
  // Times are rounded, so a link that is exactly as fast as the feed can seem to lack this much.
  constexpr Duration kRounding{1};
  std::uint64_t unfed = bytes_ * SerialisationRate::kPartsOfByte;
  std::uint64_t waiting = 0;
  Duration busy{};

  for (Time from = first_bit_; from < now;) {
    const LinkRate::Period period = rate.at(from);
    const Time until = std::min({period.until, next_change_of_feed(from), now});
    const std::uint64_t fed = until < first_bit_ + feed_.lasts ? std::min(unfed, parts_fed(from, until)) : unfed;
    unfed -= fed;
    waiting += fed;

    const Duration wanted = period.rate.of_parts(waiting);
    const Duration found = link.take_idle_time(wanted, from, until, now - reach);
    waiting = wanted <= found + kRounding ? 0 : waiting - std::min(waiting, period.rate.parts_in(found));
    busy += found;
    from = until;
  }

  // The remainder queues behind all messages that the link has accepted.
  const Duration queued = rate.crossing_of_parts(waiting + unfed, std::max(now, link.free_at()));
  link.occupy(now, queued, now - reach);
  return {link.free_at(), busy + queued};
}

Time Inflow::next_change_of_feed(Time after) const {
  if (feed_.is_even()) return kNever;
  const Duration offset = sender_.at(feed_.uneven_since + (after - first_bit_)).until - feed_.uneven_since;
  return offset < feed_.lasts ? first_bit_ + offset : kNever;
}

std::uint64_t Inflow::parts_fed(Time from, Time until) const {
  if (!feed_.is_even())
    return sender_.parts_between(feed_.uneven_since + (from - first_bit_), feed_.uneven_since + (until - first_bit_));

  __extension__ using Wide = unsigned __int128;
  const Wide all = static_cast<Wide>(bytes_) * SerialisationRate::kPartsOfByte;
  return static_cast<std::uint64_t>(all * (until - from).count() / feed_.lasts.count());
}

}  // namespace conclave
