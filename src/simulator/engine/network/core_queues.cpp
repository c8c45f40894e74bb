#include "simulator/engine/network/core_queues.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// Requires a rate that is not instant().
std::uint64_t whole_bits_per_second(SerialisationRate rate) {
  return static_cast<std::uint64_t>(std::llround(rate.bytes_per_second() * 8));
}

}  // namespace

ReservedRates::Period ReservedRates::at(Time time) const {
  const auto next = steps_.upper_bound(time);
  return {next == steps_.begin() ? 0 : std::prev(next)->second, next == steps_.end() ? kNever : next->first};
}

void ReservedRates::add(Time from, Time until, std::uint64_t bits_per_second) {
  CONCLAVE_ASSERT(from < until);
  const auto first = split_at(from);
  const auto end = split_at(until);
  for (auto step = first; step != end; ++step) step->second += bits_per_second;

  // A full limit is then a single step, however many copies wait for it.
  merge_with_previous(end);
  merge_with_previous(first);
}

void ReservedRates::forget_before(Time time) {
  const auto next = steps_.upper_bound(time);
  if (next != steps_.begin()) steps_.erase(steps_.begin(), std::prev(next));
}

ReservedRates::Steps::iterator ReservedRates::split_at(Time time) {
  return steps_.try_emplace(time, at(time).bits_per_second).first;
}

void ReservedRates::merge_with_previous(Steps::iterator step) {
  const std::uint64_t previous = step == steps_.begin() ? 0 : std::prev(step)->second;
  if (step->second == previous) steps_.erase(step);
}

Time CoreQueues::pass_steadily(const Copy& copy, Duration takes) {
  Time& free = free_at_[copy.zone];
  const Time leaves = std::max(copy.turn_begins, free);
  free = std::min(leaves + takes, kFarFuture);
  return leaves;
}

CoreQueues::Crossing CoreQueues::pass(const Copy& copy, const Route& route) {
  // Each change of rate rounds a time. That must not make a copy late which no changing rate holds up.
  constexpr Duration kRounding = std::chrono::microseconds(1);
  reserved_.forget_before(copy.turn_begins);
  const Time enters = std::max(copy.turn_begins, free_at(copy.zone));
  Crossing crossing = cross(copy, route, enters);

  const Time unhindered = std::max(enters + route.core.of(copy.bytes), copy.turn_ends);
  const bool is_nearly_unhindered = crossing.left != unhindered && crossing.left <= unhindered + kRounding;
  if (is_nearly_unhindered && crossing.leaves == enters && period_at(enters, copy, route).until < crossing.left)
    crossing.left = unhindered;
  crossing.left = std::max(crossing.left, copy.turn_ends);
  if (crossing.received <= crossing.left + kRounding) crossing.received = crossing.left;
  crossing.received = std::max(crossing.received, crossing.leaves + route.downlink.of(copy.bytes));

  if (crossing.left > copy.turn_ends) free_at_[copy.zone] = std::min(crossing.left, kFarFuture);
  return crossing;
}

CoreQueues::Period CoreQueues::period_at(Time time, const Copy& copy, const Route& route) const {
  const LinkRate::Period uplink = route.uplink.at(time);
  Period period{slower(route.core, uplink.rate), uplink.until};
  for (const LinkRate& profile : route.profiles) {
    const LinkRate::Period core = profile.at(time);
    period.rate = slower(period.rate, core.rate);
    period.until = std::min(period.until, core.until);
  }

  const SerialisationRate in_turn = route.uplink.at(copy.turn_begins).rate;
  const ReservedRates::Period reserved = reserved_.at(time);
  period.until = std::min(period.until, reserved.until);
  period.is_contested = reserved.bits_per_second > 0 || slower(in_turn, uplink.rate) != in_turn;
  if (reserved.bits_per_second == 0) return period;

  // Rates are reserved only under a limit, so the uplink is not instant.
  const double spare =
      static_cast<double>(whole_bits_per_second(uplink.rate)) - static_cast<double>(reserved.bits_per_second);
  period.is_blocked = spare < kBandwidthMin;
  if (!period.is_blocked) period.rate = slower(period.rate, SerialisationRate(spare));
  return period;
}

/// Follows the copy through the periods of its rate, and reserves that rate where it is contested.
CoreQueues::Crossing CoreQueues::cross(const Copy& copy, const Route& route, Time enters) {
  const bool is_divisible = copy.bytes < LinkRate::kIndivisibleBytes;
  std::uint64_t parts = is_divisible ? copy.bytes * SerialisationRate::kPartsOfByte : 0;
  Crossing crossing{kNever, kNever, enters};

  for (Time time = enters;;) {
    const Period period = period_at(time, copy, route);
    if (period.is_blocked) {
      time = period.until;
      continue;
    }

    const bool is_first = crossing.leaves == kNever;
    if (is_first) crossing.leaves = time;
    const Time ends = time + (is_first ? period.rate.of(copy.bytes) : period.rate.of_parts(parts));
    const bool is_last = ends <= period.until || !is_divisible;

    // A slower receiver still needs its time for the bits that leave only now.
    if (!is_first) crossing.received = std::max(crossing.received, time + route.downlink.of_parts(parts));

    if (const Time until = std::min({ends, period.until, kFarFuture}); period.is_contested && time < until)
      reserved_.add(time, until, whole_bits_per_second(period.rate));
    if (is_last) {
      crossing.left = ends;
      return crossing;
    }

    parts -= std::min(parts, period.rate.parts_in(period.until - time));
    time = period.until;
  }
}

}  // namespace conclave
