// The messages between a caller and a model provider. Each attempt is a call of its own, and gets a reply or a refusal.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/optional_part.hpp"
#include "core/record.hpp"
#include "words/models/answer_events.hpp"
#include "words/models/tokens.hpp"

namespace conclave {

/// Identifies a call among those of one agent.
struct CallId {
  std::uint64_t session = 0;  ///< It differs between the callers of an agent, and after a restart without state.
  std::uint64_t number = 0;   ///< It counts from 1.

  auto operator<=>(const CallId&) const = default;
  static void fields(auto& self, auto& field) {
    field("session", self.session);
    field("number", self.number);
  }
};

/// What a conversation is about. It keys all random draws, so two designs that ask the same question get the same
/// token counts and the same answer.
struct CallSubject {
  std::uint64_t task = 0;
  std::uint64_t sample = 0;                 ///< It tells repeated attempts at one task apart, as of voters or rework.
  std::string kind{};                       ///< The kind of task, which selects the model's accuracy.
  std::optional<std::uint64_t> reviewed{};  ///< The answer under review, if this is a review.
  std::vector<TaskAnswer> inputs{};         ///< The results of other tasks that this one builds on.

  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("sample", self.sample);
    field("kind", self.kind);
    field("reviewed", self.reviewed);
    field("inputs", self.inputs);
  }
};

/// A budget for the calls of several agents, such as those of one job. A provider or another agent keeps it.
struct BudgetAccount {
  std::uint64_t key = 0;    ///< It is 0 if there is no account.
  std::uint64_t limit = 0;  ///< The unit is that of Money::picos.

  static void fields(auto& self, auto& field) {
    field("key", self.key);
    field("limit", self.limit);
  }
};

/// How a call or a conversation has ended. The values travel in messages.
enum class CallResult : std::uint8_t {
  replied,
  requests,        ///< the limit on requests
  input_tokens,    ///< the limit on input tokens
  output_tokens,   ///< the limit on output tokens
  concurrency,     ///< the limit on concurrent calls
  error,           ///< a random or recorded error, or a restart of the provider during the call
  too_large,       ///< the call exceeds a whole bucket or the context window, so it can never succeed
  spending_limit,  ///< the provider's spending limit
  invalid,         ///< an unknown model, or impossible token counts
  unknown_key,     ///< the provider has no recorded reply with the call's key
  budget,          ///< the budget of the conversation, the caller or the account
  timeout,
  cancelled,  ///< the protocol has cancelled it
  tokens,     ///< the limit on input and output tokens together
};
template <>
struct Choices<CallResult> {
  static constexpr std::pair<CallResult, std::string_view> kNames[] = {{CallResult::replied, "replied"},
                                                                       {CallResult::requests, "requests"},
                                                                       {CallResult::input_tokens, "input_tokens"},
                                                                       {CallResult::output_tokens, "output_tokens"},
                                                                       {CallResult::concurrency, "concurrency"},
                                                                       {CallResult::error, "error"},
                                                                       {CallResult::too_large, "too_large"},
                                                                       {CallResult::spending_limit, "spending_limit"},
                                                                       {CallResult::invalid, "invalid"},
                                                                       {CallResult::unknown_key, "unknown_key"},
                                                                       {CallResult::budget, "budget"},
                                                                       {CallResult::timeout, "timeout"},
                                                                       {CallResult::cancelled, "cancelled"},
                                                                       {CallResult::tokens, "tokens"}};
};

inline constexpr std::size_t kCallResults = 14;
/// The enumerator's name; `invalid` for a value that is none.
std::string_view name(CallResult result);
/// Returns `invalid` for a text that is no name.
CallResult call_result_named(std::string_view text);
/// True for the reasons that a provider gives.
constexpr bool is_refusal(CallResult result) {
  return (result >= CallResult::requests && result <= CallResult::budget) || result == CallResult::tokens;
}
/// True for a refusal by a limit on a rate or on concurrency, for which a service has the status 429.
constexpr bool is_rate_limit(CallResult result) {
  return (result >= CallResult::requests && result <= CallResult::concurrency) || result == CallResult::tokens;
}
/// True if the same call to the same provider can succeed later.
constexpr bool is_transient(CallResult result) {
  return is_rate_limit(result) || result == CallResult::error || result == CallResult::timeout;
}

/// The first `tokens` of a call's input. Of two prefixes with the same key, the shorter begins the longer.
struct CachePrefix {
  std::uint64_t key = 0;
  std::uint64_t tokens = 0;

  static void fields(auto& self, auto& field) {
    field("key", self.key);
    field("tokens", self.tokens);
  }
};

/// The terms of a caller that passes the reply on as a service's API does. The answers to its calls have `allowances`.
struct RelayTerms {
  /// It asks for a stream, whose chunks are at most this or one token apart.
  std::optional<Duration> chunk_interval{};
  std::uint64_t read_only_prefixes = 0;  ///< The first so many prefixes are not written to the cache.

  bool operator==(const RelayTerms&) const = default;
  static void fields(auto& self, auto& field) {
    field("chunk_interval", self.chunk_interval);
    field("read_only_prefixes", self.read_only_prefixes);
  }
};

/// The state of one limit after the decision on a call.
struct LimitAllowance {
  CallResult kind = CallResult::requests;  ///< A rate limit, or `too_large` for the context window.
  std::uint64_t limit = 0;
  std::uint64_t requested = 0;  ///< The amount that the call has requested.
  std::uint64_t remaining = 0;
  Duration reset{};  ///< The time until the allowance is full again.

  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("limit", self.limit);
    field("requested", self.requested);
    field("remaining", self.remaining);
    field("reset", self.reset);
  }
};
using LimitAllowances = std::vector<LimitAllowance>;

/// What a call asks for besides its tokens.
struct CallTerms {
  std::optional<std::uint64_t> max_tokens{};  ///< The provider ends the output there.
  std::vector<CachePrefix> prefixes{};        ///< The prefixes that a model with a `cache` reads or writes.
  std::optional<RelayTerms> relay{};

  static void fields(auto& self, auto& field) {
    field("max_tokens", self.max_tokens);
    field("prefixes", self.prefixes);
    optional_part(field, "relay", self.relay);
  }
};

/// What the provider has made of a call's terms.
struct AppliedTerms {
  std::optional<std::uint64_t> max_tokens{};
  std::uint64_t cache_written = 0;  ///< The written input tokens, none of which are cached ones.
  bool truncated = false;           ///< The output would have exceeded `max_tokens`.

  bool operator==(const AppliedTerms&) const = default;
  static void fields(auto& self, auto& field) {
    field("max_tokens", self.max_tokens);
    field("cache_written", self.cache_written);
    field("truncated", self.truncated);
  }
};

/// What a call is billed for.
struct CallUsage {
  TokenUsage tokens{};
  AppliedTerms terms{};

  /// True if the counts are possible, so that they have a price.
  bool valid() const {
    return tokens.input <= kCallTokensMax && tokens.output <= kCallTokensMax && tokens.cached <= tokens.input &&
           terms.cache_written <= tokens.input - tokens.cached && terms.max_tokens.value_or(0) <= kCallTokensMax;
  }
  /// What the call needs of a context window. A service decides before it knows the output.
  std::uint64_t context() const { return tokens.input + terms.max_tokens.value_or(tokens.output); }
  bool operator==(const CallUsage&) const = default;
  static void fields(auto& self, auto& field) {
    field("tokens", self.tokens);
    field("terms", self.terms);
  }
};

struct ModelCall : RecordOf<ModelCall> {
  static constexpr std::string_view kName = "model_call";
  CallId id{};
  std::string model{};
  TokenUsage tokens{};
  CallSubject subject{};
  std::uint32_t turn = 0;     ///< The turn of the conversation, from 0.
  std::uint32_t attempt = 0;  ///< The attempt of this turn, from 0, over all providers.
  bool last_turn = true;      ///< Only the last turn gets an answer.
  std::string replay_key{};   ///< The key of the recorded reply that is wanted, or empty for none.
  BudgetAccount account{};    ///< Its limit is this provider's share.
  std::optional<CallTerms> terms{};

  /// Its tokens, with the output ended at `max_tokens`.
  CallUsage usage() const {
    const std::optional<std::uint64_t> most = terms ? terms->max_tokens : std::nullopt;
    const std::uint64_t output = std::min(tokens.output, most.value_or(tokens.output));
    return {{tokens.input, tokens.cached, output}, {.max_tokens = most, .truncated = output < tokens.output}};
  }
  Meaning meaning() const { return {MessageRole::request}; }
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("model", self.model);
    field("tokens", self.tokens);
    field("subject", self.subject);
    field("turn", self.turn);
    field("attempt", self.attempt);
    field("last_turn", self.last_turn);
    field("replay_key", self.replay_key);
    field("account", self.account);
    optional_part(field, "terms", self.terms);
  }
};

struct ModelReply : RecordOf<ModelReply> {
  static constexpr std::string_view kName = "model_reply";
  CallId id{};
  TaskKey task = 0;
  Answer answer = kNoAnswer;  ///< Only the last turn has an answer, unless it is a review.
  bool accepted = false;      ///< The verdict of a review.
  std::string text{};         ///< The text of a recorded reply.
  /// It is set if the call had terms. Otherwise the call has used the tokens that it named.
  std::optional<CallUsage> usage{};
  std::optional<LimitAllowances> allowances{};  ///< It is set only together with `usage`.

  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("task", self.task);
    field("answer", self.answer);
    field("accepted", self.accepted);
    field("text", self.text);
    optional_part(field, "usage", self.usage);
    if (self.usage) optional_part(field, "allowances", self.allowances);
  }
};

/// A part of a streamed reply. It stands for all earlier parts too, so the loss of one only delays the stream.
struct ModelChunk : RecordOf<ModelChunk> {
  static constexpr std::string_view kName = "model_chunk";
  CallId id{};
  TaskKey task = 0;
  std::uint64_t generated = 0;  ///< The number of output tokens so far.
  // The following fields are as in the reply that will follow.
  Answer answer = kNoAnswer;
  std::string text{};
  CallUsage usage{};
  LimitAllowances allowances{};

  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("task", self.task);
    field("generated", self.generated);
    field("answer", self.answer);
    field("text", self.text);
    field("usage", self.usage);
    field("allowances", self.allowances);
  }
};

/// A refused call is not billed.
struct ModelRefusal : RecordOf<ModelRefusal> {
  static constexpr std::string_view kName = "model_refusal";
  CallId id{};
  CallResult reason = CallResult::error;
  std::optional<Duration> retry_after{};
  std::optional<LimitAllowances> allowances{};

  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("reason", self.reason);
    field("retry_after", self.retry_after);
    optional_part(field, "allowances", self.allowances);
  }
};

/// The caller no longer waits for the reply.
struct ModelCancel : RecordOf<ModelCancel> {
  static constexpr std::string_view kName = "model_cancel";
  CallId id{};

  static void fields(auto& self, auto& field) { field("id", self.id); }
};

/// Asks the keeper of an account to hold `total` for one conversation, in place of what it has held for it so far.
struct BudgetClaim : RecordOf<BudgetClaim> {
  static constexpr std::string_view kName = "budget_claim";
  CallId conversation{};
  std::uint64_t serial = 0;  ///< It grows with each new claim of the caller.
  BudgetAccount account{};
  std::uint64_t total = 0;  ///< The unit is that of Money::picos.

  Meaning meaning() const { return {MessageRole::request}; }
  static void fields(auto& self, auto& field) {
    field("conversation", self.conversation);
    field("serial", self.serial);
    field("account", self.account);
    field("total", self.total);
  }
};

/// The answer to a claim. It holds less than the claim's total if the account does not cover that.
struct BudgetHeld : RecordOf<BudgetHeld> {
  static constexpr std::string_view kName = "budget_held";
  CallId conversation{};
  std::uint64_t serial = 0;
  std::uint64_t total = 0;

  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) {
    field("conversation", self.conversation);
    field("serial", self.serial);
    field("total", self.total);
  }
};

}  // namespace conclave
