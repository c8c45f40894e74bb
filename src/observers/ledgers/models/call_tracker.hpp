// Joins the events of callers and providers into calls and conversations. It keeps a call until both sides are done
// with it, because a provider can bill a call long after its caller has given up. The checkers and the outcome of a run
// share one instance, through a WorkView.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/containers/flat_map.hpp"
#include "words/models/events.hpp"
#include "words/models/money.hpp"

namespace conclave {

struct TrackedConversation {
  AgentId caller = kNobody;
  /// A small number, for tables of readers. It is used again once this conversation and all its calls are done.
  std::uint32_t slot = 0;
  std::shared_ptr<const ConversationBegan> began{};
  Time began_at{};
  std::uint64_t began_in = 0;  ///< The number of the caller's event in which it began.
  Time first_served = kNever;  ///< When the first call that got a reply was sent.
  Duration served{};           ///< The time in tools, and from sending to the reply of all calls that got one.
  Money billed{};
  std::uint32_t calls_open = 0;
  std::uint32_t references = 1;  ///< It counts itself while it is open, and its tracked calls.
  Time tool_until{};             ///< The end of its latest pause of each kind.
  Time paced_until{};
};

struct TrackedCall {
  enum class Stage : std::uint8_t { sent, admitted, refused, replied, dropped };

  TrackedConversation* conversation = nullptr;  ///< It is null if no conversation has begun.
  Time sent_at{};
  Duration timeout{};
  Time streamed_at{};  ///< The time of its latest chunk.
  Money billed{};
  AgentId provider = kNobody;
  std::uint32_t model = 0;    ///< See CallTracker::model_of().
  Stage stage = Stage::sent;  ///< The call's stage at the provider.
  bool ended = false;         ///< The caller has ended the call.

  bool provider_done() const { return stage != Stage::sent && stage != Stage::admitted; }
};

/// What an event was about. Its pointers are valid until the next event.
struct CallChange {
  /// The call as it was before the event. Nothing if it is not known, or if another provider reports on it.
  std::optional<TrackedCall> call{};
  /// The conversation after the event; null if it is not known.
  const TrackedConversation* conversation = nullptr;
};

/// The records that the tracker and all its readers share: those of calls, conversations, answers, results and faults.
/// A reader that got any other record would find the change() of an earlier event.
bool is_tracked_record(const RecordType& kind);

class CallTracker final : public Observer {
 public:
  explicit CallTracker(const RunFacts&) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override { return is_tracked_record(kind); }
  void observe(const Event& event) override;

  /// What the latest emitted event was about.
  const CallChange& change() const { return change_; }
  const std::string& model_of(const TrackedCall& call) const { return models_[call.model]; }

  /// Calls visit(caller, id, call) for each call that one side is not done with, in ascending order.
  template <class Visit>
  void each_call(Visit&& visit) const {
    for (const Key& key : calls_.keys()) visit(agent(key[0]), CallId{key[1], key[2]}, *calls_.find(key));
  }
  /// Visits the conversations that have not ended, in ascending order.
  template <class Visit>
  void each_conversation(Visit&& visit) const {
    for (const Key& key : open_.keys()) visit(std::as_const(**open_.find(key)));
  }

 private:
  using Key = FlatMap<3, TrackedCall>::Key;  ///< The caller, the session, and the number of a call or a conversation.

  void on_began(const Event& event, const ConversationBegan& began);
  void on_paused(const Event& event, const ConversationPaused& paused);
  void on_sent(const Event& event, const CallSent& sent);
  void on_ended(const Event& event, const CallEnded& ended);
  void at_provider(const Event& event, const Key& key, TrackedCall::Stage stage, Money billed);
  void close(const Key& conversation);
  void forget(const Key& key, const TrackedCall& call);
  void release(TrackedConversation* conversation);

  FlatMap<3, TrackedCall> calls_;
  FlatMap<3, TrackedConversation*> open_;
  std::deque<TrackedConversation> conversations_;  ///< The index is the slot.
  std::vector<std::uint32_t> free_slots_;
  std::vector<std::string> models_;
  CallChange change_;
};

}  // namespace conclave
