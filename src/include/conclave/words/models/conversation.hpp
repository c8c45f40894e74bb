// A conversation: a sequence of model calls with a growing context, of which the last gives the answer.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/options/recording.hpp"
#include "words/models/messages.hpp"
#include "words/models/money.hpp"

namespace conclave {

inline constexpr std::uint32_t kTurnsMax = 100'000;

/// `400ms`, which is constant and may be zero, or a distribution as in core/options/random_duration.hpp.
struct ModelTime {
  Duration constant{};
  std::optional<RandomDuration> random{};

  Duration mean() const { return random ? random->keys().mean : constant; }
  Duration sample(const Stream& draws) const { return random ? random->sample(draws) : constant; }
};

template <>
struct ParamType<ModelTime> {
  static std::string name() { return ParamType<RandomDuration>::name(); }
  static std::string schema() { return ParamType<RandomDuration>::schema(); }
  static std::optional<ModelTime> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const ModelTime& time);
};

template <>
struct SectionOf<ModelTime> : SectionOf<RandomDuration> {};

/// The rate limits, by the reason of their refusals.
inline constexpr std::array kRateLimits{CallResult::requests, CallResult::input_tokens, CallResult::output_tokens,
                                        CallResult::tokens};
/// One value for each rate limit, in the order of kRateLimits.
template <class T>
using PerRateLimit = std::array<T, kRateLimits.size()>;

/// Amounts per period: a provider's limits, or the pace of a caller.
struct ModelRates {
  std::optional<std::uint64_t> requests{};
  std::optional<std::uint64_t> input_tokens{};
  std::optional<std::uint64_t> output_tokens{};
  std::optional<std::uint64_t> tokens{};
  Duration per = std::chrono::minutes(1);
  static const ParamTable& params();

  PerRateLimit<std::optional<std::uint64_t>> rates() const { return {requests, input_tokens, output_tokens, tokens}; }
  bool has_rate() const { return requests || input_tokens || output_tokens || tokens; }
};

/// `6`, or `{ mean: 4.5, distribution: exponential, cap: 20 }`. The distribution is that of the turns after the first.
struct TurnCount {
  /// Makes a constant count.
  TurnCount(std::uint32_t turns = 1) : mean{turns * Factor::kOne}, distribution(DurationLaw::fixed) {}
  /// The mean, rounded up.
  operator std::uint32_t() const {
    return static_cast<std::uint32_t>((mean.millionths + Factor::kOne - 1) / Factor::kOne);
  }

  /// Returns a number from 1 to kTurnsMax. It is rounded up or down at random, so that the mean is exact.
  std::uint32_t sample(const Stream& draws) const;
  static const ParamTable& keys();

  Factor mean;
  DurationLaw distribution;
  std::optional<Factor> shape{};
  std::optional<Factor> alpha{};
  std::optional<Factor> deviation{};
  std::optional<std::uint32_t> cap{};
};

template <>
struct ParamType<TurnCount> {
  static std::string name() { return "integer, or distribution"; }
  static std::string schema();
  static std::optional<TurnCount> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const TurnCount& count);
};

template <>
struct SectionOf<TurnCount> {
  static const ParamTable* table() { return &TurnCount::keys(); }
};

/// The shape of a conversation, as users write it under the key `calls`. Token counts that are not given come from
/// `recording`, or else from the model's recording.
struct CallPlan {
  TurnCount turns = 1;
  std::optional<TokenCount> input_tokens{};   ///< The input of the first turn.
  std::optional<TokenCount> output_tokens{};  ///< The output of each turn.
  std::optional<TokenCount> growth{};         ///< The input's growth per turn, by default the previous turn's output.
  std::uint64_t cached_tokens = 0;            ///< The least number of cached tokens in each turn's input.
  bool cache_context = false;                 ///< The previous turn's input is read from the cache.
  TokenRecording recording{};
  std::string kind{};
  std::optional<Money> budget{};
  std::optional<std::uint64_t> max_tokens{};  ///< The limit on each turn's output.
  std::optional<ModelTime> tool_time{};       ///< The time between a reply and the next turn.
  static const ParamTable& params();
};

/// The random words from which a turn draws its row of a recording, its output tokens and its duration.
Stream turn_draws(std::uint64_t seed, const CallSubject& subject, std::uint32_t turn);

/// The tokens of each turn, without `cache_context`, and with the output that the model would give without
/// `max_tokens`. `model_recording` may be empty; a count that has no source is 0.
std::vector<TokenUsage> draw_turns(const CallPlan& plan, const CallRecording& model_recording, std::uint64_t seed,
                                   const CallSubject& subject);
/// The time after each of `turns` turns but the last. Empty if the plan has no `tool_time`.
std::vector<Duration> draw_tool_times(const CallPlan& plan, std::size_t turns, std::uint64_t seed,
                                      const CallSubject& subject);

/// The input of a conversation's latest answered call, and where it is cached.
struct CachedContext {
  std::uint64_t key = 0;  ///< The key of its CachePrefix, or 0 before the first call.
  AgentId provider = kNobody;
  std::string model{};
  std::uint64_t tokens = 0;
};

struct Conversation {
  CallPlan plan{};
  std::uint64_t task = 0;                   ///< See CallSubject.
  std::uint64_t sample = 0;                 ///< See CallSubject.
  std::optional<std::uint64_t> reviewed{};  ///< See CallSubject.
  std::vector<TaskAnswer> inputs{};         ///< See CallSubject.
  std::vector<TokenUsage> turns{};          ///< If given, they replace the plan's turns and token counts.
  std::string purpose = "work";             ///< The results give the cost of each purpose.
  std::uint64_t context_tokens = 0;         ///< Tokens that are added to the input, such as context from delegation.
  std::string model{};                      ///< A model of the first provider, instead of the caller's `model`.
  BudgetAccount account{};                  ///< See `account_keeper`.
  std::uint64_t request = 0;                ///< See ConversationBegan.
  std::string replay_key{};                 ///< It asks for the recorded reply with this key.
  /// The agent that keeps the whole account: the only provider that all its callers use, or an agent with a
  /// BudgetKeeper. Without one, each provider of the run keeps an equal share of the limit.
  AgentId account_keeper = kNobody;
  /// The task to whose cost it adds. Its key is `task` if it is 0. Its owner is by default the caller, or else the
  /// agent that has last wanted a result with that key.
  OwnedTask part_of{};
  std::vector<Duration> tool_times{};  ///< If given, they replace the plan's `tool_time`.
  CachedContext context{};  ///< The context of the conversation that this one continues, for `cache_context`.
  std::vector<CachePrefix> prefixes{};  ///< If given, they replace those of `cached_tokens` and `cache_context`.
  std::uint32_t first_choice = 0;       ///< A result of ModelCaller::add_choice(), instead of the caller's `model`.
  std::optional<RelayTerms> relay{};    ///< The terms apply to the last turn.
};

struct ConversationResult {
  std::uint64_t key = 0;  ///< The key that was given to ModelCaller::begin().
  CallResult result = CallResult::replied;
  Answer answer = kNoAnswer;  ///< A review has no answer.
  bool accepted = false;      ///< The verdict of a review.
  std::string text{};         ///< The text of a recorded reply.
  std::string model{};        ///< The model of the last call.
  TokenUsage tokens{};        ///< The tokens of all replies.
  TokenUsage last_turn{};     ///< Its input plus its output is the final context.
  /// The cost of all replies, and of all calls that were abandoned. Providers bill at most this.
  Money cost{};
  std::uint32_t calls = 0;                ///< The number of calls, including retries.
  std::uint64_t cache_written = 0;        ///< The input tokens that all replies wrote to the cache.
  bool truncated = false;                 ///< `max_tokens` has ended the last reply.
  std::optional<Duration> retry_after{};  ///< The retry time of the refusal that has ended it.
  CachedContext context{};                ///< The context for a conversation that continues this one.
  LimitAllowances allowances{};           ///< The allowances of the last call, with Conversation::relay.

  bool ok() const { return result == CallResult::replied; }
};

}  // namespace conclave
