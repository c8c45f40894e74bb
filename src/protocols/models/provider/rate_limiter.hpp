// The rate and concurrency limits of a provider or a model, in exact integer arithmetic.
#pragma once

#include <cstdint>
#include <optional>

#include "words/models/messages.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

struct LimitRefusal {
  CallResult reason;
  std::optional<Duration> retry_after{};  ///< The time until the call would be admitted, if no other came first.
};

class RateLimiter {
 public:
  explicit RateLimiter(const ModelLimits& limits);

  /// True if the call exceeds the allowance of a whole period.
  bool never_admits(const CallUsage& usage) const;
  /// Refills the allowances. `now` must not decrease.
  void advance(Time now);
  /// Returns nothing if the call can be admitted now. The reason is the rate limit with the longest wait.
  std::optional<LimitRefusal> refusal(const CallUsage& usage) const;
  /// Charges the whole call, output included. Requires that there is no refusal.
  void charge(const CallUsage& usage);
  /// With `count_refused`, takes a request or what is left of one.
  void charge_refusal();
  /// Appends the state of each rate limit.
  void report(const CallUsage& usage, LimitAllowances& allowances) const;
  void open_call() { in_progress_++; }
  void close_call() { in_progress_--; }

 private:
  __extension__ using Wide = unsigned __int128;
  /// A unit counts as the period in nanoseconds, so that a bucket gains `limit` per nanosecond.
  Wide scaled(std::uint64_t units) const { return Wide{units} * static_cast<std::uint64_t>(limits_.per.count()); }

  /// The time in which a limit regains this scaled amount.
  Duration time_to_regain(std::size_t limit, Wide amount) const;

  ModelLimits limits_;
  PerRateLimit<std::uint64_t> allowed_{};  ///< The allowance per period, or 0 without a limit.
  PerRateLimit<Wide> used_{};              ///< The amounts are those of scaled().
  Time now_{};
  std::uint64_t in_progress_ = 0;
};

}  // namespace conclave
