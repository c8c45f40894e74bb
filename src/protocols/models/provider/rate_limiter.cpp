#include "protocols/models/provider/rate_limiter.hpp"

#include <algorithm>

namespace conclave {

RateLimiter::RateLimiter(const ModelLimits& limits) : limits_(limits) {
  for (std::size_t i = 0; i < allowed_.size(); i++) allowed_[i] = limits.rates()[i].value_or(0);
}

bool RateLimiter::never_admits(const CallUsage& usage) const {
  const PerRateLimit<std::uint64_t> amounts = limits_.amounts(usage);
  for (std::size_t i = 0; i < allowed_.size(); i++)
    if (allowed_[i] > 0 && amounts[i] > allowed_[i]) return true;
  return false;
}

void RateLimiter::advance(Time now) {
  if (limits_.window == LimitWindow::bucket) {
    const auto elapsed = static_cast<std::uint64_t>((now - now_).count());
    for (std::size_t i = 0; i < allowed_.size(); i++) used_[i] -= std::min(used_[i], Wide{elapsed} * allowed_[i]);
  } else if (now.time_since_epoch() / limits_.per != now_.time_since_epoch() / limits_.per) {
    used_ = {};
  }
  now_ = now;
}

Duration RateLimiter::time_to_regain(std::size_t limit, Wide amount) const {
  if (limits_.window == LimitWindow::fixed) return limits_.per - now_.time_since_epoch() % limits_.per;
  return Duration(static_cast<std::int64_t>((amount + allowed_[limit] - 1) / allowed_[limit]));
}

void RateLimiter::report(const CallUsage& usage, LimitAllowances& allowances) const {
  const PerRateLimit<std::uint64_t> amounts = limits_.amounts(usage);
  for (std::size_t i = 0; i < allowed_.size(); i++)
    if (allowed_[i] > 0)
      allowances.push_back({.kind = kRateLimits[i],
                            .limit = allowed_[i],
                            .requested = amounts[i],
                            .remaining = static_cast<std::uint64_t>((scaled(allowed_[i]) - used_[i]) / scaled(1)),
                            .reset = time_to_regain(i, used_[i])});
}

std::optional<LimitRefusal> RateLimiter::refusal(const CallUsage& usage) const {
  const PerRateLimit<std::uint64_t> amounts = limits_.amounts(usage);
  std::optional<LimitRefusal> longest;
  for (std::size_t i = 0; i < allowed_.size(); i++) {
    if (allowed_[i] == 0) continue;
    const Wide wanted = used_[i] + scaled(amounts[i]), capacity = scaled(allowed_[i]);
    if (wanted <= capacity) continue;
    const Duration wait = time_to_regain(i, wanted - capacity);
    if (!longest || wait > longest->retry_after) longest = {kRateLimits[i], wait};
  }

  if (!longest && limits_.concurrency && in_progress_ >= *limits_.concurrency) longest = {CallResult::concurrency};
  return longest;
}

void RateLimiter::charge(const CallUsage& usage) {
  const PerRateLimit<std::uint64_t> amounts = limits_.amounts(usage);
  for (std::size_t i = 0; i < allowed_.size(); i++)
    if (allowed_[i] > 0) used_[i] += scaled(amounts[i]);
}

void RateLimiter::charge_refusal() {
  static_assert(kRateLimits[0] == CallResult::requests);
  if (limits_.count_refused) used_[0] = std::min(used_[0] + scaled(1), scaled(allowed_[0]));
}

}  // namespace conclave
