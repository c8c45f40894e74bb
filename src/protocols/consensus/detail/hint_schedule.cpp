#include "protocols/consensus/detail/hint_schedule.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "words/consensus/congestion.hpp"

namespace conclave {

std::optional<AgentRange> HintSchedule::on_request(Time now, AgentRange group, AgentId client, std::uint64_t number,
                                                   Bandwidth reduced_rate) {
  constexpr std::uint32_t kClientsPerBlock = 128;
  constexpr std::uint64_t kHintBytes = 60;
  constexpr Duration kRenewalPeriod = CongestionHint::kLifetime / 5;

  CONCLAVE_ASSERT(group.contains(client));
  const std::uint32_t first = group.rank(client) / kClientsPerBlock * kClientsPerBlock;
  const AgentRange block{group[first], std::min(kClientsPerBlock, group.count - first)};

  // A block that has had a hint is told once that the link is healthy again.
  if (reduced_rate.bits_per_second == 0) {
    is_congested_ = false;
    latest_numbers_.clear();
    next_hint_at_ = {};
    return hinted_at_.erase(block.first) > 0 ? std::optional(block) : std::nullopt;
  }

  // A reduced link counts as congested only from the first repeated request on.
  if (!is_congested_ && std::exchange(latest_numbers_[ClientSession::of(client, number)], number) != number)
    return std::nullopt;
  is_congested_ = true;

  const auto hinted = hinted_at_.find(block.first);
  if (now < next_hint_at_ || (hinted != hinted_at_.end() && now - hinted->second < kRenewalPeriod)) return std::nullopt;

  hinted_at_[block.first] = now;
  next_hint_at_ = now + repeated(AgentsEstimate{.bandwidth = reduced_rate}.transmission(block.count * kHintBytes), 10);
  return block;
}

}  // namespace conclave
