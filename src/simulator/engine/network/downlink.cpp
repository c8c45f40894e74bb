#include "simulator/engine/network/downlink.hpp"

#include <iterator>

namespace conclave {

Downlink::Stretch Downlink::pass_apart(Stretch latest, Duration takes, Time last_bit, Duration reach) {
  latest_ = latest;
  pass(takes, {last_bit - takes, last_bit}, reach);
  return latest_;
}

void Downlink::make_room(Time before, std::size_t least) {
  const std::size_t size = earlier_.size();
  const auto over = [before](const Stretch& stretch) { return stretch.until < before; };
  earlier_.erase(earlier_.begin(), std::find_if(earlier_.rbegin(), earlier_.rend(), over).base());

  // Unless half of the intervals were removed, growing costs less than moving the others again and again.
  if (2 * earlier_.size() > size) earlier_.reserve(2 * size);
  earlier_.reserve(least);
}

/// Fills idle time backwards from the last bit, and joins the busy intervals between which none is left.
Time Downlink::fit_in(Duration takes, const Presence& message, Duration reach) {
  if (latest_.until < message.last_bit) {
    keep(latest_, message.last_bit - reach);
    latest_ = {message.last_bit, message.last_bit};
  }

  for (;;) {
    const Time free_since = earlier_.empty() ? message.first_bit : std::max(message.first_bit, earlier_.back().until);
    if (latest_.from > free_since) {
      const Duration used = std::min(takes, latest_.from - free_since);
      latest_.from -= used;
      takes -= used;
    }
    if (takes == Duration::zero() || earlier_.empty() || latest_.from > earlier_.back().until) break;
    latest_.from = earlier_.back().from;
    earlier_.pop_back();
  }
  return latest_.until = std::min(latest_.until + takes, kFarFuture);
}

Duration Downlink::take_idle_time(Duration wanted, Time from, Time until, Time before) {
  if (wanted <= Duration::zero() || from >= until) return {};
  if (earlier_.size() + 2 > earlier_.capacity()) make_room(before, 0);
  earlier_.push_back(latest_);

  // A new interval grows backwards from `until`, and absorbs the intervals that it meets.
  Stretch grown{until, until};
  Duration found{};
  const auto end = std::ranges::upper_bound(earlier_, until, {}, &Stretch::from);
  auto first = end;
  for (;;) {
    const Time idle_since = first == earlier_.begin() ? from : std::max(from, std::prev(first)->until);
    if (grown.from > idle_since) {
      const Duration used = std::min(wanted - found, grown.from - idle_since);
      grown.from -= used;
      found += used;
    }
    if (first == earlier_.begin() || std::prev(first)->until < grown.from) break;
    --first;
    grown = {first->from, std::max(first->until, grown.until)};
  }

  earlier_.insert(earlier_.erase(first, end), grown);
  latest_ = earlier_.back();
  earlier_.pop_back();
  return found;
}

}  // namespace conclave
