#include "words/membership/bounds.hpp"

#include <algorithm>

#include "core/derivation.hpp"

namespace conclave {

namespace {

/// A member goes unprobed for this many periods with probability e^-21, which is below 10^-9.
constexpr std::uint64_t kUnprobedPeriodsMax = 21;
/// A crash causes up to three suspect updates and one dead update.
constexpr std::uint64_t kUpdatesPerCrash = 4;
constexpr std::uint64_t kExchangesAwaited = 4;
constexpr std::uint64_t kReconnectsAwaited = 8;

}  // namespace

Duration detection_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down) {
  const std::uint64_t size = n, health = options.health_max_multiplier;
  const std::uint64_t live = std::max<std::uint64_t>(1, size - std::min(down, n));
  // Only live members probe, and each probe of a crashed member can take `health` periods.
  const std::uint64_t likely = kUnprobedPeriodsMax * (size + (health - 1) * down) / live;
  const Duration probed = repeated(options.probe_interval, std::min(likely, (2 * size - 1) * health) + health);

  const bool rounds = options.gossip_fanout > 0;
  const std::uint64_t per_round = std::uint64_t{options.updates_per_packet()} * std::max(options.gossip_fanout, 1u);
  const Duration spread = repeated(rounds ? options.gossip_interval : options.probe_interval,
                                   options.transmission_limit(n) * (1 + kUpdatesPerCrash * down / per_round));
  return rounded_up(probed + spread + options.suspicion_lasts(n, 0));
}

Duration repair_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down) {
  // Without full exchanges, a member catches up only by its own probes.
  const Duration exchanged = options.exchange_interval > Duration::zero()
                                 ? repeated(options.scaled_exchange_interval(n), kExchangesAwaited)
                                 : repeated(options.probe_interval, 2 * std::uint64_t{n} - 1);
  return rounded_up(detection_bound(options, n, down) +
                    std::max(exchanged, repeated(options.reconnect_interval, kReconnectsAwaited)));
}

}  // namespace conclave
