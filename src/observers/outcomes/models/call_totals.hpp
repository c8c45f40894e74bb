// Counts and costs of model calls: those of one model at one provider, or a sum of such.
#pragma once

#include <array>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "words/models/events.hpp"
#include "words/models/money.hpp"

namespace conclave {

/// An exact sum, which may exceed the range of Money.
class TotalCost {
 public:
  void add(Money amount) { picos_ += amount.picos; }
  void add(const TotalCost& other) { picos_ += other.picos_; }
  /// Saturates at zero.
  TotalCost without(const TotalCost& part) const {
    TotalCost rest;
    rest.picos_ = picos_ > part.picos_ ? picos_ - part.picos_ : 0;
    return rest;
  }
  double value() const { return static_cast<double>(picos_) / static_cast<double>(Money::kUnit); }

 private:
  __extension__ unsigned __int128 picos_ = 0;
};

/// Formats a cost for the console, usually with six significant digits.
std::string cost_text(double cost);
nlohmann::ordered_json tokens_value(const TokenUsage& tokens);

class CallResultCounts {
 public:
  void add(CallResult result) { counts_[static_cast<std::size_t>(result)]++; }
  void add(const CallResultCounts& other);
  std::uint64_t operator[](CallResult result) const { return counts_[static_cast<std::size_t>(result)]; }
  /// The sum of the counts of all refusals.
  std::uint64_t refusals() const;
  /// Returns `total` and the count of each refusal, optionally with the timeouts.
  nlohmann::ordered_json value(bool with_timeouts) const;
  /// Returns a text such as "requests 12, error 1", without the refusals whose counts are zero.
  std::string text() const;

 private:
  std::array<std::uint64_t, kCallResults> counts_{};
};

struct CallTotals {
  // The calls as the callers saw them.
  std::uint64_t sent = 0;
  std::uint64_t retries = 0;
  std::uint64_t fallbacks = 0;  ///< The first attempts at a fallback.
  CallResultCounts ended{};

  // The calls as the providers saw them.
  std::uint64_t admitted = 0;
  CallResultCounts refusals{};
  std::uint64_t billed = 0;
  TokenUsage tokens{};
  std::uint64_t cache_written = 0;  ///< The number of input tokens that were written to the cache.
  std::uint64_t truncated = 0;      ///< The number of calls whose replies were truncated.
  TotalCost cost{};
  /// The calls that were billed, although the caller has ended them without their replies.
  std::uint64_t abandoned = 0;
  TotalCost abandoned_cost{};

  /// The number of calls that their callers have not ended.
  std::uint64_t open() const;
  void add(const CallTotals& other);
  /// Costs are null unless `priced`.
  nlohmann::ordered_json value(bool priced) const;
};

}  // namespace conclave
