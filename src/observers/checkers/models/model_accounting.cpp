// Model accounting: every call is accounted for. A provider decides each call once, and bills it at most once and at
// its price. A caller ends each call once, and takes only a reply that was sent.
//
// It also fails if a call stays open for twice its `timeout` and a minute, unless its caller was down or slowed.

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/models/call_tracker.hpp"
#include "observers/ledgers/models/providers.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class ModelAccounting final : public Checker {
 public:
  ModelAccounting(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), providers_(facts), tracker_(facts), faults_(facts), starts_(facts.roster.size()) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override { return is_tracked_record(kind); }

  void observe(const Event& event) override {
    tracker_.observe(event);
    if (faults_.observe(event) || event.kind != EventKind::emitted || !roster_.truthful(event.agent)) return;
    dispatch<CallSent, CallEnded, CallAdmitted, CallRefused, CallClosed, ConversationEnded, ProviderStarted>(
        *event.record, [&](const auto& record) { on(event, record, tracker_->change()); });
  }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t open = 0, lost = 0;
    tracker_->each_call([&](AgentId caller, CallId id, const TrackedCall& call) {
      if (call.ended || !roster_.truthful(caller)) return;
      const bool is_lost = faults_.lost_state(caller, {call.sent_at, kNever}, StateOwner::protocol);
      std::uint64_t& unended = is_lost ? lost : open;
      unended++;
      if (end.interrupted || !is_overdue(caller, call, end.at)) return;
      violation_.note(fmt::format("{} sent call {} at {:.6f} s, and had not ended it long after its timeout of {}",
                                  roster_.name(caller), id.number, seconds(call.sent_at), text(call.timeout)),
                      {{caller, call.provider}, {{"call", id.number}}, {}});
    });

    if (violation_) return violation_.verdict(sent_);
    if (sent_ + ended_conversations_ == 0) return {true, "no honest agent sent a call", 0};
    return with_cases({true,
                       fmt::format("{} call{}: {} with a reply, {} without, {} still open{}", sent_,
                                   sent_ == 1 ? "" : "s", replied_, sent_ - replied_ - open - lost, open,
                                   lost > 0 ? fmt::format(", {} lost with their caller's state", lost) : ""),
                       sent_ + ended_conversations_},
                      {.held = sent_ + ended_conversations_ - open - lost, .excused = lost, .undecided = open});
  }

 private:
  using Stage = TrackedCall::Stage;
  using InProgress = FlatMap<4, CallUsage>;

  /// The margin covers a busy caller and a drifting clock.
  bool is_overdue(AgentId caller, const TrackedCall& call, Time end) const {
    return end - std::max(call.sent_at, call.streamed_at) > 2 * call.timeout + std::chrono::minutes(1) &&
           !faults_.was_down(caller, {call.sent_at, end}) && faults_.impairments(caller).empty();
  }

  void fail(const Event& event, std::string_view verb, AgentId caller, CallId id, std::string_view how) {
    const std::string owner = caller == event.agent ? "" : " of " + roster_.name(caller);
    violation_.note(roster_, event, fmt::format("{} call {}{}{}", verb, id.number, owner, how),
                    {owner.empty() ? std::vector<AgentId>() : std::vector{caller}, {{"call", id.number}}, {}});
  }

  void on(const Event& event, const CallSent& sent, const CallChange& change) {
    sent_++;
    if (change.call) fail(event, "sent", event.agent, sent.id, " twice");
    if (!change.conversation) fail(event, "sent", event.agent, sent.id, " outside a conversation");
  }

  void on(const Event& event, const CallEnded& ended, const CallChange& change) {
    if (!change.call || change.call->ended) return fail(event, "ended", event.agent, ended.id, ", which was not open,");
    if (ended.result != name(CallResult::replied)) return;
    replied_++;
    if (change.call->stage != Stage::replied && remembers(change.call->provider))
      fail(event, "took a reply to", event.agent, ended.id, " that its provider had not sent,");
  }

  void on(const Event& event, const ConversationEnded& ended, const CallChange& change) {
    ended_conversations_++;
    if (change.conversation && change.conversation->calls_open == 0) return;
    violation_.note(roster_, event,
                    fmt::format("ended conversation {}{}", ended.conversation,
                                change.conversation ? " with a call still open" : ", which was not open,"));
  }

  void on(const Event& event, const CallAdmitted& admitted, const CallChange& change) {
    const bool fresh = in_progress_.insert(key_of(event, admitted.caller, admitted.id), admitted.usage()).second;
    if (!fresh || !is_undecided(event.agent, admitted.caller, change))
      fail(event, "admitted", admitted.caller, admitted.id, ", which it had decided before or was never sent,");
  }

  void on(const Event& event, const CallRefused& refused, const CallChange& change) {
    if (!is_undecided(event.agent, refused.caller, change))
      fail(event, "refused", refused.caller, refused.id, ", which it had decided before or was never sent,");
  }

  void on(const Event& event, const CallClosed& closed, const CallChange&) {
    const InProgress::Key key = key_of(event, closed.caller, closed.id);
    const CallUsage* found = in_progress_.find(key);
    if (!found) return fail(event, "billed", closed.caller, closed.id, ", which was not in progress,");
    const CallUsage admitted = *found;
    in_progress_.erase(key);

    const ProviderGroups::Entry* provider = providers_.of(event.agent);
    const ModelOptions* model = provider ? provider->options.find(closed.model) : nullptr;
    if (!model) return;
    const bool billed = provider->options.bills(call_result_named(closed.result));
    const CallUsage usage = billed ? admitted : CallUsage{};
    if (closed.cost != model->cost(usage).picos || closed.usage() != usage)
      fail(event, "billed", closed.caller, closed.id,
           fmt::format(" with {} instead of {}", text(Money{closed.cost}), text(model->cost(usage))));
  }

  void on(const Event& event, const ProviderStarted&, const CallChange&) { starts_[index(event.agent)]++; }

  /// A provider that starts again without its state has no call in progress.
  InProgress::Key key_of(const Event& event, AgentId caller, CallId id) const {
    return {std::uint64_t{index(event.agent)} << 32 | starts_[index(event.agent)], index(caller), id.session,
            id.number};
  }

  /// A provider that has lost its state cannot recognise a duplicate.
  bool remembers(AgentId provider) const { return roster_.truthful(provider) && starts_[index(provider)] <= 1; }

  bool is_undecided(AgentId provider, AgentId caller, const CallChange& change) const {
    return (change.call && change.call->stage == Stage::sent) || !roster_.truthful(caller) || !remembers(provider);
  }

  const Roster& roster_;
  const ProviderGroups providers_;
  WorkView<CallTracker> tracker_;
  FaultTimeline faults_;
  InProgress in_progress_;
  std::vector<std::uint32_t> starts_;  ///< How often each provider has started without state.
  std::uint64_t sent_ = 0;
  std::uint64_t replied_ = 0;
  std::uint64_t ended_conversations_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<ModelAccounting>(
    {.name = "model_accounting",
     .family = "models",
     .summary = "every call is decided once, billed at most once and at its price, and ended by its caller",
     .about = "An honest provider admits or refuses each call once, even if the network duplicates it, and bills the "
              "price of the admitted tokens. An honest caller takes only replies that were sent, and ends each call "
              "once: by a reply, a refusal or its timeout. A case is a call or conversation that has ended.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
