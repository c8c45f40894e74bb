// The events of callers and providers. Amounts of money are in units of 10^-12 (money.hpp). A result is the name of a
// CallResult.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "words/models/messages.hpp"

namespace conclave {

struct ConversationBegan : RecordOf<ConversationBegan> {
  static constexpr std::string_view kName = "conversation_began";
  std::uint64_t session = 0;
  std::uint64_t conversation = 0;  ///< It counts from 1 in each session.
  std::uint64_t task = 0;
  std::string purpose{};
  std::uint64_t request = 0;  ///< The number of the workload's request that it serves alone, or 0 for none.
  BudgetAccount account{};
  std::optional<std::uint64_t> budget{};
  std::uint32_t caller = 0;  ///< It tells the callers of one agent apart, each of which has its own budget.
  std::optional<std::uint64_t> caller_budget{};
  std::optional<AgentId> account_keeper{};  ///< It is set if the keeper is no provider.
  /// The task to whose cost it adds; see Conversation. It is for observers, and is not encoded.
  OwnedTask part_of{};

  static void fields(auto& self, auto& field) {
    field("session", self.session);
    field("conversation", self.conversation);
    field("task", self.task);
    field("purpose", self.purpose);
    field("request", self.request);
    field("account", self.account);
    field("budget", self.budget);
    field("caller", self.caller);
    field("caller_budget", self.caller_budget);
    optional_part(field, "account_keeper", self.account_keeper);
  }
};

struct ConversationEnded : RecordOf<ConversationEnded> {
  static constexpr std::string_view kName = "conversation_ended";
  std::uint64_t session = 0;
  std::uint64_t conversation = 0;
  std::string result{};

  static void fields(auto& self, auto& field) {
    field("session", self.session);
    field("conversation", self.conversation);
    field("result", self.result);
  }
};

inline constexpr std::string_view kPausedForTool = "tool";
inline constexpr std::string_view kPausedForPace = "pace";

/// The next call of a conversation waits for a tool, or for the caller's `pace`.
struct ConversationPaused : RecordOf<ConversationPaused> {
  static constexpr std::string_view kName = "conversation_paused";
  std::uint64_t session = 0;
  std::uint64_t conversation = 0;
  std::string reason{};
  Duration duration{};

  static void fields(auto& self, auto& field) {
    field("session", self.session);
    field("conversation", self.conversation);
    field("reason", self.reason);
    field("duration", self.duration);
  }
};

/// The caller begins the `cooldown` of a model at a provider.
struct ProviderAvoided : RecordOf<ProviderAvoided> {
  static constexpr std::string_view kName = "provider_avoided";
  AgentId provider = kNobody;
  std::string model{};
  Duration duration{};

  static void fields(auto& self, auto& field) {
    field("provider", self.provider);
    field("model", self.model);
    field("duration", self.duration);
  }
};

struct CallSent : RecordOf<CallSent> {
  static constexpr std::string_view kName = "call_sent";
  CallId id{};
  std::uint64_t conversation = 0;
  AgentId provider = kNobody;
  std::string model{};
  std::uint32_t retry = 0;     ///< The number of earlier attempts of this turn at this provider and model.
  std::uint32_t fallback = 0;  ///< It is 0 for the first choice.
  Duration timeout{};

  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("conversation", self.conversation);
    field("provider", self.provider);
    field("model", self.model);
    field("retry", self.retry);
    field("fallback", self.fallback);
    field("timeout", self.timeout);
  }
};

/// The caller has got more of a streamed reply, and its timeout starts again.
struct CallStreamed : RecordOf<CallStreamed> {
  static constexpr std::string_view kName = "call_streamed";
  CallId id{};
  std::uint64_t generated = 0;

  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("generated", self.generated);
  }
};

/// The caller has ended a call.
struct CallEnded : RecordOf<CallEnded> {
  static constexpr std::string_view kName = "call_ended";
  CallId id{};
  std::string result{};

  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("result", self.result);
  }
};

/// A provider has started with full buckets and has billed nothing.
struct ProviderStarted : RecordOf<ProviderStarted> {
  static constexpr std::string_view kName = "provider_started";

  static void fields(auto&, auto&) {}
};

struct CallAdmitted : RecordOf<CallAdmitted> {
  static constexpr std::string_view kName = "call_admitted";
  AgentId caller = kNobody;
  CallId id{};
  std::string model{};
  TokenUsage tokens{};
  Time clock{};  ///< The provider's own clock, by which its limits are measured.
  std::optional<AppliedTerms> terms{};

  CallUsage usage() const { return {tokens, terms.value_or(AppliedTerms{})}; }
  static void fields(auto& self, auto& field) {
    field("caller", self.caller);
    field("id", self.id);
    field("model", self.model);
    field("tokens", self.tokens);
    field("clock", self.clock);
    optional_part(field, "terms", self.terms);
  }
};

struct CallRefused : RecordOf<CallRefused> {
  static constexpr std::string_view kName = "call_refused";
  AgentId caller = kNobody;
  CallId id{};
  std::string model{};
  std::string reason{};

  static void fields(auto& self, auto& field) {
    field("caller", self.caller);
    field("id", self.id);
    field("model", self.model);
    field("reason", self.reason);
  }
};

/// The provider has stopped working on an admitted call.
struct CallClosed : RecordOf<CallClosed> {
  static constexpr std::string_view kName = "call_closed";
  AgentId caller = kNobody;
  CallId id{};
  std::string model{};
  std::string result{};  ///< It is `replied`, `cancelled`, or `error` after a restart.
  TokenUsage tokens{};   ///< The tokens that are billed.
  std::uint64_t cost = 0;
  std::optional<AppliedTerms> terms{};  ///< It is set for a billed call that had terms.

  CallUsage usage() const { return {tokens, terms.value_or(AppliedTerms{})}; }
  static void fields(auto& self, auto& field) {
    field("caller", self.caller);
    field("id", self.id);
    field("model", self.model);
    field("result", self.result);
    field("tokens", self.tokens);
    field("cost", self.cost);
    optional_part(field, "terms", self.terms);
  }
};

}  // namespace conclave
