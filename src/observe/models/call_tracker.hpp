// Joins the events of callers and providers into calls and conversations. It keeps a call until both sides are done
// with it, because a provider can bill a call long after its caller has given up.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "words/models/events.hpp"
#include "words/models/money.hpp"

namespace conclave {

struct TrackedConversation {
  AgentId caller = kNobody;
  std::shared_ptr<const ConversationBegan> began;
  Time began_at{};
  std::uint64_t began_in = 0;  ///< the number of the caller's event
  Time first_served = kNever;  ///< when the first call that got a reply was sent
  Duration served{};           ///< from sending to the reply, of all calls that got one
  Money billed{};
  std::uint32_t calls_open = 0;
};

struct TrackedCall {
  enum class Stage : std::uint8_t { sent, admitted, refused, replied, dropped };

  std::shared_ptr<TrackedConversation> conversation;  ///< null if none has begun
  std::shared_ptr<const CallSent> sent;
  AgentId provider = kNobody;
  Time sent_at{};
  Money billed{};
  Stage stage = Stage::sent;  ///< at the provider
  bool ended = false;         ///< at the caller

  bool provider_done() const { return stage != Stage::sent && stage != Stage::admitted; }
};

/// What an event was about.
struct CallChange {
  /// The call as it was before the event. Nothing if it is not known, or if another provider reports on it.
  std::optional<TrackedCall> call{};
  /// The conversation after the event; null if it is not known.
  std::shared_ptr<const TrackedConversation> conversation{};
};

class CallTracker {
 public:
  explicit CallTracker(std::uint32_t agents) : callers_(agents) {}

  /// Takes every emitted event.
  CallChange observe(const Event& event);

  /// Calls visit(caller, id, call) for each call that one side is not done with.
  template <class Visit>
  void each_call(Visit&& visit) const {
    for (std::size_t caller = 0; caller < callers_.size(); caller++)
      for (const auto& [id, call] : callers_[caller].calls) visit(agent(caller), id, call);
  }
  /// Visits the conversations that have not ended.
  template <class Visit>
  void each_conversation(Visit&& visit) const {
    for (const Caller& caller : callers_)
      for (const auto& [id, conversation] : caller.conversations) visit(*conversation);
  }

 private:
  struct Caller {
    std::map<CallId, TrackedCall> calls;
    std::map<CallId, std::shared_ptr<TrackedConversation>> conversations;  ///< by session and number
  };

  CallChange on_sent(const Event& event, const CallSent& sent);
  CallChange on_ended(const Event& event, const CallEnded& ended);
  CallChange at_provider(const Event& event, AgentId caller, CallId id, TrackedCall::Stage stage, Money billed);

  std::vector<Caller> callers_;
};

}  // namespace conclave
