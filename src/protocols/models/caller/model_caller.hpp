// Runs conversations with model providers, for any protocol that embeds it: turns, retries with backoff, timeouts,
// fallbacks and budgets. It is copyable, and has no effects but those in the outbox.
//
//   void step(const View& view, const Input& input, Outbox& out) override {
//     if (!caller_.handle(view, input, out)) match(input, ...);  // which may call caller_.begin()
//     while (const auto ended = caller_.take_result()) on_result(view, *ended, out);
//   }
//
// The most that a call can cost is reserved before it is sent, and only the provider's answer releases any of it. So
// budgets hold with concurrent conversations, and if calls are abandoned or replies are lost.
//
// For that, the caller samples all token counts of a call, output included, so a simulated budget is used more fully
// than a real one. Reserving a maximum output and refunding the rest is closer to some services, but would add an
// option whose best value depends on the service. With a prompt cache, the caller reserves the cost of a miss.
//
// A call is abandoned when its caller restarts. After a failure that is not retried, it goes to the next of the
// `fallbacks` at once. If none is left, the conversation fails with the last reason. Each turn begins at the first
// choice again. All attempts at a task have the same `turns`, `input_tokens` and `growth`, but their own outputs.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/models/caller/call_router.hpp"
#include "protocols/models/caller/caller_options.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

/// Expected figures of a conversation without refusals and network delays.
struct ConversationEstimate {
  TokenUsage tokens{};
  Money cost{};
  Duration duration{};
};

/// A streamed reply that has not ended.
struct PartialReply {
  ConversationResult expected;  ///< The result if the stream does not fail.
  std::uint64_t generated = 0;  ///< The number of output tokens so far.
};

class ModelCaller {
 public:
  static constexpr std::uint32_t kTimerName = 0x4d43;

  /// Requires options that pass check(). All its timers have the name `timer_name`, which must differ between the
  /// callers of one agent.
  ModelCaller(const CallerOptions& options, const Deployment& deployment, std::uint32_t timer_name = kTimerName);

  /// Returns the value of Conversation::first_choice for another model or provider. Requires check_choice().
  std::uint32_t add_choice(const FallbackOptions& choice, const Deployment& deployment);

  /// `key` is the protocol's name for the conversation. One that is still open under this key is cancelled. The result
  /// can be ready at once, if the budget does not cover the first call.
  void begin(const View& view, std::uint64_t key, Conversation conversation, Outbox& out);
  /// Abandons a conversation, which then has no result. Returns its cost; zero if it is not open.
  Money cancel(const View& view, std::uint64_t key, Outbox& out);
  /// Returns true if the input was a timer of this caller or a message to it. It also needs Restarted, for which it
  /// returns false.
  bool handle(const View& view, const Input& input, Outbox& out);
  /// The next conversation that has ended.
  std::optional<ConversationResult> take_result();
  /// What the latest input has added to a stream.
  std::optional<PartialReply> take_partial() { return std::exchange(partial_, std::nullopt); }

  bool is_open(std::uint64_t key) const { return numbers_.contains(key); }
  std::size_t open() const { return numbers_.size(); }
  /// The first choice of model, or the model of that name at the first provider; null if there is none.
  const ModelOptions* model(std::string_view name = {}) const;
  /// Estimates a conversation from the token counts that it would have, its mean number of turns, a warm cache, and the
  /// mean speed of the first choice of model.
  ConversationEstimate estimate(Conversation conversation) const;
  /// The agent that gets the calls of all callers with these options; nothing if there are several.
  std::optional<AgentId> sole_provider() const { return router_.sole_provider(); }

 private:
  /// What a conversation waits for.
  enum class Wait : std::uint8_t { next_attempt, budget, pace, reply };
  struct Open {
    Conversation conversation;  ///< Its `turns` and `tool_times` are filled in.
    ConversationResult result{};
    std::uint32_t turn = 0;
    std::uint32_t attempt = 0;  ///< The number of attempts of this turn.
    std::uint32_t retry = 0;    ///< The number of retries of this turn on this route.
    std::uint32_t route = 0;    ///< It is 0 for the first choice, and then counts the fallbacks.
    Wait wait = Wait::next_attempt;
    Time due{};  ///< The expiry of its timer.

    // The following fields describe the current attempt.
    AgentId provider = kNobody;
    std::uint64_t call = 0;  ///< The number of the call or of the claim that is in flight.
    CallUsage usage{};       ///< It applies unless the reply states the usage.
    Money reserved{};
    std::uint64_t streamed = 0;  ///< The number of output tokens that have arrived.

    // The following fields apply if the keeper of its account is no provider.
    Money claimed{};  ///< The largest claim.
    Money held{};
    Time claiming_since{};
  };
  using OpenMap = std::map<std::uint64_t, Open>;

  static std::uint32_t choice_of(const Open& open, std::uint32_t route) {
    return route == 0 ? open.conversation.first_choice : route;
  }
  const ModelOptions* first_model(const Conversation& conversation) const;
  const ModelOptions* model_of(const Open& open, std::uint32_t route) const;
  /// The token counts of the recorded reply that the last turn asks for; null if there are none.
  const RecordedTokens* recorded_tokens(const Conversation& conversation) const;
  std::vector<TokenUsage> turns_of(const Conversation& conversation) const;
  /// The first route from `route` on that is not in a cooldown.
  std::optional<std::uint32_t> ready_route(const Open& open, std::uint32_t route, Time now) const;
  /// True if the chosen provider is in a cooldown, and another agent or a fallback is not.
  bool has_better_route(const Open& open, Time now) const;
  ModelCall call_of(const Open& open) const;
  bool has_keeper(const Conversation& conversation) const;

  void begin_attempt(const View& view, OpenMap::iterator at, Outbox& out);
  void continue_attempt(const View& view, OpenMap::iterator at, Outbox& out);
  void send_call(const View& view, OpenMap::iterator at, ModelCall call, Outbox& out);
  void send_claim(OpenMap::iterator at, Money total, Outbox& out);
  void repeat_claim(const View& view, OpenMap::iterator at, Outbox& out);
  void pause(const View& view, OpenMap::iterator at, Wait wait, Duration duration, Outbox& out);
  void set_timer(const View& view, OpenMap::iterator at, Duration after, Outbox& out);
  OpenMap::iterator awaiting(AgentId from, CallId id);
  void end_call(Open& open, CallResult result, Outbox& out);
  void abandon_call(Open& open, CallResult why, Outbox& out);
  void release(Open& open, Money amount);
  void on_held(const View& view, AgentId from, const BudgetHeld& held, Outbox& out);
  void on_reply(const View& view, OpenMap::iterator at, const ModelReply& reply, Outbox& out);
  void on_chunk(const View& view, OpenMap::iterator at, const ModelChunk& chunk, Outbox& out);
  void on_refusal(const View& view, OpenMap::iterator at, const ModelRefusal& refusal, Outbox& out);
  void on_timer(const View& view, OpenMap::iterator at, Outbox& out);
  void on_restart(const View& view, Outbox& out);
  void note_failure(const View& view, const Open& open, Outbox& out);
  void reroute_paced(const View& view, AgentId provider, Outbox& out);
  void after_failure(const View& view, OpenMap::iterator at, CallResult why, std::optional<Duration> stated,
                     Outbox& out);
  Duration backoff(const Open& open, std::uint64_t number) const;
  void finish(OpenMap::iterator at, CallResult result, Outbox& out);

  CallerOptions options_;
  CallRouter router_;
  std::vector<AgentRange> providers_;  ///< All groups of providers in the run.
  std::uint32_t providers_in_run_ = 0;
  std::uint32_t timer_name_;
  std::uint64_t session_;
  std::uint64_t seed_;
  Stream jitter_;
  Stream contexts_;  ///< It gives the keys of cached contexts.
  std::uint64_t conversations_ = 0;
  std::uint64_t calls_ = 0;
  std::uint64_t claims_ = 0;
  Money committed_{};                                 ///< The amount that is billed or reserved.
  OpenMap open_;                                      ///< The key is the conversation's number.
  std::map<std::uint64_t, std::uint64_t> numbers_;    ///< The number of each open conversation, by the protocol's key.
  std::map<std::uint64_t, std::uint64_t> in_flight_;  ///< The conversation of each call.
  std::deque<ConversationResult> results_;
  std::optional<PartialReply> partial_;
};

}  // namespace conclave
