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

/// For people: six significant digits.
std::string cost_text(double cost);
nlohmann::ordered_json tokens_value(const TokenUsage& tokens);

class CallResultCounts {
 public:
  void add(CallResult result) { counts_[static_cast<std::size_t>(result)]++; }
  void add(const CallResultCounts& other);
  std::uint64_t operator[](CallResult result) const { return counts_[static_cast<std::size_t>(result)]; }
  /// Of the results that providers give.
  std::uint64_t refusals() const;
  /// `total`, and the count of each refusal; of timeouts too if that is wanted.
  nlohmann::ordered_json value(bool with_timeouts) const;
  /// "requests 12, error 1", without the refusals whose counts are zero.
  std::string text() const;

 private:
  std::array<std::uint64_t, kCallResults> counts_{};
};

struct CallTotals {
  // As the callers saw them.
  std::uint64_t sent = 0;
  std::uint64_t retries = 0;
  std::uint64_t fallbacks = 0;  ///< first attempts at a fallback
  CallResultCounts ended{};
  // As the providers saw them.
  std::uint64_t admitted = 0;
  CallResultCounts refusals{};
  std::uint64_t billed = 0;
  TokenUsage tokens{};
  std::uint64_t cache_written = 0;  ///< input tokens
  std::uint64_t truncated = 0;      ///< calls
  TotalCost cost{};
  /// Billed, although the caller has ended the call without its reply.
  std::uint64_t abandoned = 0;
  TotalCost abandoned_cost{};

  /// At their callers.
  std::uint64_t open() const;
  void add(const CallTotals& other);
  /// Costs are null unless `priced`.
  nlohmann::ordered_json value(bool priced) const;
};

}  // namespace conclave
