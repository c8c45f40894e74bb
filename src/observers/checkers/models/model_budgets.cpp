// Model budgets: what honest providers bill for the calls of honest callers stays within every budget. The bills
// include calls that their callers abandoned.

#include <fmt/format.h>

#include <map>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/models/call_tracker.hpp"
#include "observers/ledgers/models/providers.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class ModelBudgetsHold final : public Checker {
 public:
  ModelBudgetsHold(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), providers_(facts), tracker_(facts) {}

  bool reads_record(const RecordType& kind) const override { return is_tracked_record(kind); }

  void observe(const Event& event) override {
    tracker_.observe(event);
    const CallChange& change = tracker_->change();
    any_conversation_ = any_conversation_ || change.conversation;
    if (loses_state_in(event, roster_, StateOwner::protocol)) lost_state_[event.agent] = event;

    const auto* closed = event.record->as<CallClosed>();
    const ProviderGroups::Entry* provider = closed ? providers_.of(event.agent) : nullptr;
    if (!provider || !roster_.truthful(event.agent)) return;

    const Money cost{closed->cost};
    bool limited = false;
    const auto judge = [&](Money billed, Money budget, AgentId keeper, const auto& describe) {
      limited = true;
      if (billed > budget && !violation_) fail(event, *closed, describe(), billed, budget, keeper);
    };

    if (const std::optional<Money>& limit = provider->options.spending_limit)
      judge(by_provider_[event.agent] += cost, *limit, event.agent, [] { return "its `spending_limit`"; });
    if (change.conversation && roster_.truthful(closed->caller)) {
      const ConversationBegan& began = *change.conversation->began;
      const auto caller = [&] { return roster_.name(closed->caller); };
      if (began.budget)
        judge(change.conversation->billed, {*began.budget}, event.agent,
              [&] { return fmt::format("the budget of conversation {} of {}", began.conversation, caller()); });
      if (began.caller_budget)
        judge(by_caller_[{index(closed->caller), began.caller}] += cost, {*began.caller_budget}, closed->caller,
              [&] { return fmt::format("the budget of {}", caller()); });
      if (const AgentId keeper = began.account_keeper.value_or(event.agent);
          began.account.key != 0 && roster_.truthful(keeper))
        judge(by_account_[{began.account.key}] += cost, {began.account.limit}, keeper,
              [&] { return fmt::format("the budget of the job for which {} called", caller()); });
    }
    judged_ += limited;
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(judged_);
    if (!any_conversation_) return {true, "no conversation began", 0};
    if (judged_ == 0) return {true, "no call was billed under a budget", 0};
    return {true, fmt::format("{} call{} billed within the budgets", judged_, judged_ == 1 ? "" : "s"), judged_};
  }

 private:
  /// `keeper` is the agent that has to remember what was spent.
  void fail(const Event& event, const CallClosed& closed, std::string_view what, Money billed, Money budget,
            AgentId keeper) {
    std::string story = fmt::format("{} exceeded {} at {:.6f} s: {} was billed, and {} is allowed",
                                    roster_.name(event.agent), what, seconds(event.time), text(billed), text(budget));
    Subject subject{{event.agent, closed.caller}, {{"call", closed.id.number}}, {}};
    if (const auto lost = lost_state_.find(keeper); lost != lost_state_.end()) {
      story += fmt::format("; {} restarted without its state at {:.6f} s, and forgot what was spent",
                           roster_.name(keeper), seconds(lost->second.time));
      subject.events.push_back(lost->second);
    }
    subject.events.emplace_back(event);
    violation_.note(std::move(story), std::move(subject));
  }

  const Roster& roster_;
  const ProviderGroups providers_;
  WorkView<CallTracker> tracker_;
  std::map<AgentId, EventPlace> lost_state_;  ///< Each agent's latest restart without state.
  std::map<AgentId, Money> by_provider_;
  FlatMap<2, Money> by_caller_;  ///< The key is the agent and its caller.
  FlatMap<1, Money> by_account_;
  bool any_conversation_ = false;
  std::uint64_t judged_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<ModelBudgetsHold>(
    {.name = "model_budgets",
     .family = "models",
     .summary = "bills stay within the budgets of conversations, agents and jobs, and within spending limits",
     .about = "It adds up what honest providers bill, including abandoned calls and calls whose replies were lost. An "
              "agent that restarts without its state forgets what was spent, so its budget can be exceeded; the "
              "verdict then says so. A case is a call that is billed under a budget.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
