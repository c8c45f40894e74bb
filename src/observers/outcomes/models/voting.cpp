// What a run reports of its polls: how they ended, how many votes were missing, how often voters or replicas agreed on
// a wrong answer, and how long a result took. The outcome `models` has the accuracy and the cost.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/outcome.hpp"
#include "core/results/run_cause.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/models/unfunded_tasks.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/outcomes/values.hpp"
#include "words/models/answers.hpp"
#include "words/models/vote_rule.hpp"
#include "words/models/votes.hpp"

namespace conclave {
namespace {

class VotingOutcome final : public Outcome {
 public:
  VotingOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        key_(facts.seed),
        timeline_(facts),
        offers_(facts, timeline_),
        account_({.name = "polls",
                  .definition = "the vote on one task of an honest requester. It is completed when it has a result, or "
                                "when the voters disagree; it fails if votes or the replicas' reports are missing",
                  .declared = declared_period(facts, kPollsWork),
                  .parties = WorkParties::owner},
                 timeline_, [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {
    for (const Group& group : roster_.groups())
      if (served_by(group) == kPollsWork) requesters_.push_back(group.agents);
  }

  EventKinds interests() const override { return requesters_.empty() ? EventKinds{} : OfferLog::kInterests; }
  std::vector<const WorkAccount*> work_accounts() const override {
    return requesters_.empty() ? std::vector<const WorkAccount*>{} : std::vector{&account_};
  }

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || UnfundedTasks::reads_record(kind) ||
           is_kind_among<PollOpened, PollClosed, ResultAccepted, ResultAbandoned>(kind);
  }

  void observe(const Event& event) override {
    const bool fault = timeline_.observe(event);
    if (is_requester(event.agent)) offers_.observe(event);
    if (fault || event.kind != EventKind::emitted || !roster_.truthful(event.agent)) return;

    unfunded_.observe(event);
    dispatch_to(
        *event.record, [&](const PollOpened& opened) { on_opened(event, opened); },
        [&](const PollClosed& closed) { on_closed(event, closed); },
        [&](const ResultAccepted& result) { on_ended(event, result.task, {}); },
        [&](const ResultAbandoned& result) { on_ended(event, result.task, result.reason); });
  }

  OrderedJson value(const RunEnd& end) const override {
    if (polls_.empty()) return {};
    return {{"polls", polls_.size()},
            {"decided", ended({})},
            {"undecided",
             {{"split_vote", ended(kSplitVote)},
              {"tie", ended(kTiedVote)},
              {"too_few_votes", ended(kTooFewVotes)},
              {"no_tally", ended(kNoTally)}}},
            {"open", std::ranges::count_if(polls_, [](const auto& poll) { return poll.second.ended == kNever; })},
            {"votes",
             {{"counted", counted_}, {"abstained", abstained_}, {"missed_deadline", late_}, {"not_needed", spared_}}},
            {"unanimous", unanimous_.all},
            {"unanimous_wrong", unanimous_.wrong},
            {"agreed_by_replicas", agreed_.all},
            {"agreed_by_replicas_wrong", agreed_.wrong},
            {"latency", account_.latency(end.at).value()},
            {"definitions",
             {{"unanimous", "polls in which every sample has the same answer"},
              {"not_needed", "votes that had not arrived when a poll ended `early`"}}}};
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    SummaryFigures figures;
    if (polls_.empty()) return figures;

    figures.add_key(fmt::format("{} of {} decided · {} unanimous, {} of them wrong", ended({}),
                                counted(polls_.size(), "poll"), unanimous_.all, unanimous_.wrong));
    if (const DurationSummary latency = account_.latency(end.at); latency.count > 0)
      figures.add(fmt::format("latency {} median, {} worst", rounded(latency.p50), rounded(latency.max)));
    figures.new_line();

    if (abstained_ + late_ + spared_ > 0)
      figures.add(fmt::format("{} counted · {} · {} missed the deadline · {} not needed", counted(counted_, "vote"),
                              counted(abstained_, "abstention"), late_, spared_));
    figures.new_line();

    if (agreed_.all > 0)
      figures.add_key(
          fmt::format("replicas agreed on {}, {} of them wrong", counted(agreed_.all, "result"), agreed_.wrong));
    return figures;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    RunCauses causes;
    if (abstained_ > 0)
      causes.push_back({fmt::format("{}, because a conversation failed or was truncated",
                                    counted(abstained_, "vote was an abstention", "votes were abstentions")),
                        RunCause::reason,
                        {"caller"}});
    if (late_ > 0) causes.push_back({fmt::format("{} had not arrived at the `deadline`", counted(late_, "vote"))});
    if (ended(kNoTally) > 0)
      causes.push_back(
          {fmt::format("too few replicas reported {}; a replica that skips log entries drops its open polls",
                       counted(ended(kNoTally), "poll"))});
    if (const std::uint64_t open = polls_.empty() ? 0 : account_.count(end.at).open(); open > 0)
      causes.push_back({fmt::format("{} still waited for votes or replicas", counted(open, "poll")),
                        RunCause::symptom,
                        {"deadline", "early", "stop_at"}});
    return causes;
  }

 private:
  struct Poll {
    std::uint64_t number = 0;
    Time started{};
    Time ended = kNever;
    std::uint64_t end_event = 0;
    bool failed = false;
    bool counted = false;  ///< Its first tally is in the totals.
  };
  struct Results {
    std::uint64_t all = 0;
    std::uint64_t wrong = 0;
    void add(bool right) {
      all++;
      wrong += right ? 0 : 1;
    }
  };

  bool is_requester(AgentId id) const {
    return std::ranges::any_of(requesters_, [&](AgentRange group) { return group.contains(id); });
  }
  std::uint64_t ended(std::string_view reason) const {
    const auto found = ends_.find(reason);
    return found == ends_.end() ? 0 : found->second;
  }

  void on_opened(const Event& event, const PollOpened& opened) {
    polls_.try_emplace({event.agent, opened.task}, Poll{.number = opened.poll, .started = event.time});
    if (offers_.has(event.agent, opened.poll)) served_.add(event.agent, opened.poll);
  }

  void on_closed(const Event& event, const PollClosed& closed) {
    const auto poll = polls_.find({closed.requester, closed.task});
    if (poll == polls_.end() || std::exchange(poll->second.counted, true)) return;

    const auto blank = static_cast<std::uint64_t>(std::ranges::count(closed.votes, kNoAnswer));
    counted_ += closed.votes.size() - blank;
    abstained_ += blank - closed.absent;
    std::uint64_t& absent_votes = closed.at_deadline ? late_ : spared_;
    absent_votes += closed.absent;

    if (closed.answer == kNoAnswer) return;
    const bool right = key_.is_right(TaskAnswer{closed.task, closed.answer});
    if (std::ranges::all_of(closed.votes, [&](Answer vote) { return vote == closed.answer; })) unanimous_.add(right);
    if (event.agent != closed.requester) agreed_.add(right);
  }

  /// `reason` is empty if there is a result.
  void on_ended(const Event& event, TaskKey task, const std::string& reason) {
    const auto poll = polls_.find({event.agent, task});
    if (poll == polls_.end() || poll->second.ended != kNever) return;
    poll->second.ended = event.time;
    poll->second.end_event = event.number;
    poll->second.failed = reason == kTooFewVotes || reason == kNoTally;
    ends_[reason]++;
  }

  void list_units(Time end, const WorkAccount::Visit& visit) const {
    for (const auto& [name, poll] : polls_) {
      const AgentId owner = name.first;
      WorkUnit unit{.owner = owner,
                    .number = poll.number,
                    .offered = offers_.has(owner, poll.number) ? offers_.offered(owner, poll.number) : poll.started,
                    .started = poll.started};
      if (poll.ended != kNever) {
        unit.end(poll.ended, !poll.failed);
        unit.ended_in(owner, poll.end_event);
      }
      unit.unfunded = unfunded_.has_task(owner, name.second);
      visit(unit);
    }

    for (const AgentRange group : requesters_)
      for (const AgentId id : group) offers_.each_unserved(id, served_, 1, end, visit);
  }

  const Roster& roster_;
  const AnswerKey key_;
  UnfundedTasks unfunded_{roster_};
  FaultTimeline timeline_;
  OfferLog offers_;
  ServedRequests served_;
  std::vector<AgentRange> requesters_;
  std::map<std::pair<AgentId, TaskKey>, Poll> polls_;
  std::map<std::string, std::uint64_t, std::less<>> ends_;  ///< The number of ended polls for each reason.
  std::uint64_t counted_ = 0;
  std::uint64_t abstained_ = 0;
  std::uint64_t late_ = 0;
  std::uint64_t spared_ = 0;
  Results unanimous_;
  Results agreed_;
  WorkAccount account_;
};

const bool voting_registered = OutcomeCatalog::add<VotingOutcome>(
    {.name = "voting",
     .family = "models",
     .summary = "polls among model agents: their ends, missing votes, agreement on wrong answers and latency",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
