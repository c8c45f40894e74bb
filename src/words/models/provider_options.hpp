// The options of `model_provider`. Callers read its models and prices from them, and checkers its limits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "core/options/recording.hpp"
#include "core/roster.hpp"
#include "words/models/answers.hpp"
#include "words/models/conversation.hpp"
#include "words/models/messages.hpp"
#include "words/models/money.hpp"
#include "words/models/tokens.hpp"

namespace conclave {

inline constexpr std::string_view kModelProvider = "model_provider";
inline constexpr std::string_view kModelClient = "model_client";

/// The prices are per million tokens.
struct TokenPrices {
  Factor input{};
  std::optional<Factor> cached_input{};
  std::optional<Factor> cache_write{};
  Factor output{};
};

/// The prices of all tokens of a call whose input exceeds `above`.
struct PriceTier : TokenPrices {
  std::uint64_t above = 0;
  static const ParamTable& params();
};

struct ModelPrices : TokenPrices {
  std::optional<PriceTier> long_context{};
  static const ParamTable& params();

  /// Requires valid counts.
  Money cost(const CallUsage& usage) const;
};

struct CacheOptions {
  Duration lifetime = std::chrono::minutes(5);
  std::uint64_t min_tokens = 0;
  static const ParamTable& params();
};

enum class MaxTokensRule : std::uint8_t { if_larger, as_output, never };
template <>
struct Choices<MaxTokensRule> {
  static constexpr std::pair<MaxTokensRule, std::string_view> kNames[] = {{MaxTokensRule::if_larger, "if_larger"},
                                                                          {MaxTokensRule::as_output, "as_output"},
                                                                          {MaxTokensRule::never, "never"}};
};

enum class LimitWindow : std::uint8_t { bucket, fixed };
template <>
struct Choices<LimitWindow> {
  static constexpr std::pair<LimitWindow, std::string_view> kNames[] = {{LimitWindow::bucket, "bucket"},
                                                                        {LimitWindow::fixed, "fixed"}};
};

struct ModelLimits : ModelRates {
  LimitWindow window = LimitWindow::bucket;
  bool count_cached = true;
  MaxTokensRule count_max_tokens = MaxTokensRule::if_larger;
  bool count_refused = false;
  std::optional<std::uint64_t> concurrency{};
  static const ParamTable& params();

  /// What a call takes from each rate limit. Requires valid counts.
  PerRateLimit<std::uint64_t> amounts(const CallUsage& usage) const;
};

struct ModelOptions : AnswerOptions {
  std::string name{};
  std::optional<ModelTime> first_token{};
  std::optional<ModelTime> per_token{};
  TimingRecording recording{};
  std::optional<ModelPrices> prices{};
  std::optional<CacheOptions> cache{};
  ModelLimits limits{};
  std::optional<std::uint64_t> context_window{};
  Probability errors{};
  static const ParamTable& params();

  /// The cost is zero without prices.
  Money cost(const CallUsage& usage) const { return prices ? prices->cost(usage) : Money{}; }
  /// The mean time from admission to the reply.
  Duration mean_duration(std::uint64_t output_tokens) const;
};

enum class AbandonedCalls : std::uint8_t { billed, free };
template <>
struct Choices<AbandonedCalls> {
  static constexpr std::pair<AbandonedCalls, std::string_view> kNames[] = {{AbandonedCalls::billed, "billed"},
                                                                           {AbandonedCalls::free, "free"}};
};

struct ProviderOptions {
  std::vector<ModelOptions> models{};
  ModelLimits limits{};
  ReplyRecording replies{};
  bool retry_after = false;
  AbandonedCalls abandoned = AbandonedCalls::billed;
  std::optional<Money> spending_limit{};
  static const ParamTable& params();

  /// Whether it bills an admitted call that ends in this way.
  bool bills(CallResult result) const {
    return result == CallResult::replied || (result == CallResult::cancelled && abandoned == AbandonedCalls::billed);
  }
  /// The first model if the name is empty; null if there is none of that name.
  const ModelOptions* find(std::string_view model) const;
};

/// Returns nothing if the group is no provider, or if the estimate has no options. It parses them, so keep the result.
std::optional<ProviderOptions> provider_options(const NetworkEstimate& estimate, const Group& group);

}  // namespace conclave
