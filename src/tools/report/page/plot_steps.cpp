#include "tools/report/page/plot_steps.hpp"

#include <algorithm>
#include <optional>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// A pattern of several offers that repeats less often is drawn as a changing load.
constexpr std::size_t kOfferCyclesMin = 8;
/// One in so many offers may break the pattern, as around a crash.
constexpr std::size_t kOffersPerException = 10;

/// The time from an offer to the one `lag` places later, if nearly all offers agree on it. Times are rounded to
/// nanoseconds, and the shorter value keeps an offer from slipping into the step before its own.
std::optional<Duration> offer_cycle(const std::vector<Time>& offers, std::size_t lag) {
  const std::size_t pairs = offers.size() - lag;
  const Duration usual = offers[pairs / 2 + lag] - offers[pairs / 2];
  Duration shortest = usual;
  std::size_t exceptions = 0;
  for (std::size_t i = 0; i < pairs; i++) {
    const Duration gap = offers[i + lag] - offers[i];
    if (std::chrono::abs(gap - usual) <= Duration(1))
      shortest = std::min(shortest, gap);
    else if (++exceptions > std::min(pairs, i + 2 * kOffersPerException) / kOffersPerException)
      return std::nullopt;  // early, so that trying every lag stays cheap
  }
  return shortest;
}

/// Divides the offers' period into whole cycles, as evenly as possible.
std::vector<Time> cycle_borders(Time from, Time until, Duration cycle, Duration step) {
  const std::int64_t cycles = (until - from) / cycle;
  const std::int64_t steps = std::clamp<std::int64_t>((until - from) / step, 1, cycles);
  std::vector<Time> borders;
  borders.reserve(static_cast<std::size_t>(steps) + 1);
  for (std::int64_t i = 0; i < steps; i++)
    borders.push_back(from + (cycles / steps * i + cycles % steps * i / steps) * cycle);
  borders.push_back(until);
  return borders;
}

}  // namespace

std::vector<Time> plot_step_borders(std::vector<Time> offers, Time until, std::int64_t wanted) {
  CONCLAVE_ASSERT(!offers.empty() && wanted > 0);
  std::ranges::sort(offers);
  offers.erase(std::unique(offers.begin(), offers.end()), offers.end());

  Duration step = std::max(Duration(1), (until - offers.front() + Duration(wanted - 1)) / wanted);
  std::vector<Time> borders{offers.front()};
  for (std::size_t lag = 1; lag == 1 ? offers.size() > 2 : lag * kOfferCyclesMin <= offers.size(); lag++)
    if (const std::optional<Duration> cycle = offer_cycle(offers, lag)) {
      step = std::max(step, *cycle);
      const Time next_offer = offers[offers.size() - lag] + *cycle;
      borders = cycle_borders(offers.front(), next_offer, *cycle, step);
      break;
    }

  while (borders.back() < until) borders.push_back(borders.back() + step);
  return borders;
}

}  // namespace conclave
