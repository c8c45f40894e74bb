#include "observers/outcomes/models/call_totals.hpp"

#include <fmt/format.h>

#include "observers/outcomes/values.hpp"

namespace conclave {

std::string cost_text(double cost) {
  constexpr double kLarge = 1e4, kSmall = 1e-4;
  if (cost >= kLarge) return fmt::format("{:.2f}", cost);
  return cost < kSmall ? text(Money{static_cast<std::uint64_t>(cost * static_cast<double>(Money::kUnit) + 0.5)})
                       : fmt::format("{:.6g}", cost);
}

OrderedJson tokens_value(const TokenUsage& tokens) {
  return {{"input", tokens.input}, {"cached", tokens.cached}, {"output", tokens.output}};
}

void CallResultCounts::add(const CallResultCounts& other) {
  for (std::size_t i = 0; i < kCallResults; i++) counts_[i] += other.counts_[i];
}

std::uint64_t CallResultCounts::refusals() const {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < kCallResults; i++) sum += is_refusal(static_cast<CallResult>(i)) ? counts_[i] : 0;
  return sum;
}

OrderedJson CallResultCounts::value(bool with_timeouts) const {
  OrderedJson out{{"total", refusals() + (with_timeouts ? (*this)[CallResult::timeout] : 0)}};
  for (std::size_t i = 0; i < kCallResults; i++)
    if (const auto result = static_cast<CallResult>(i);
        is_refusal(result) || (with_timeouts && result == CallResult::timeout))
      out[std::string(name(result))] = counts_[i];
  return out;
}

std::string CallResultCounts::text() const {
  std::string all;
  for (std::size_t i = 0; i < kCallResults; i++)
    if (const auto result = static_cast<CallResult>(i); counts_[i] > 0 && is_refusal(result))
      all += fmt::format("{}{} {}", all.empty() ? "" : ", ", name(result), counts_[i]);
  return all;
}

std::uint64_t CallTotals::open() const {
  return sent - ended[CallResult::replied] - ended.refusals() - ended[CallResult::timeout] -
         ended[CallResult::cancelled];
}

void CallTotals::add(const CallTotals& other) {
  sent += other.sent;
  retries += other.retries;
  fallbacks += other.fallbacks;
  ended.add(other.ended);
  admitted += other.admitted;
  refusals.add(other.refusals);
  billed += other.billed;
  tokens += other.tokens;
  cache_written += other.cache_written;
  truncated += other.truncated;
  cost.add(other.cost);
  abandoned += other.abandoned;
  abandoned_cost.add(other.abandoned_cost);
}

OrderedJson CallTotals::value(bool priced) const {
  const auto amount = [priced](const TotalCost& total) { return priced ? OrderedJson(total.value()) : OrderedJson(); };
  return {{"cost", amount(cost)},
          {"abandoned_cost", amount(abandoned_cost)},
          {"tokens", tokens_value(tokens)},
          {"cache_written_tokens", cache_written},
          {"calls",
           {{"sent", sent},
            {"replied", ended[CallResult::replied]},
            {"failed", ended.refusals()},
            {"timed_out", ended[CallResult::timeout]},
            {"cancelled", ended[CallResult::cancelled]},
            {"open", open()},
            {"retries", retries},
            {"fallbacks", fallbacks},
            {"admitted", admitted},
            {"billed", billed},
            {"truncated", truncated},
            {"abandoned", abandoned}}},
          {"refusals", refusals.value(false)}};
}

}  // namespace conclave
