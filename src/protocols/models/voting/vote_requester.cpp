// Replicated execution with voting: each request of the workload is a task that is answered several times, and the
// answer with enough votes becomes the result. The requester can compare answers, but cannot tell the right one.
//
// The answers come from the requester's own conversations, or from voters. The requester counts the votes, unless the
// replicas of a consensus protocol do (vote_tally.cpp). Then it accepts the result that f + 1 of them report, or
// more than a third of the stake.

#include <map>
#include <optional>
#include <tuple>

#include "core/groups/group_stack.hpp"
#include "core/promises.hpp"
#include "core/stake.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/fixed_members.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/models/caller/longest_conversation.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "protocols/models/caller/workload_calls.hpp"
#include "protocols/models/voting/poll_tally.hpp"
#include "protocols/models/voting/requester_options.hpp"

namespace conclave {
namespace {

/// The reports of replicas on one poll.
class TallyWitnesses {
 public:
  /// Returns the weight of the replicas that have sent this same report. Only a replica's first report counts.
  std::uint64_t add(std::uint32_t replica, const TallyReport& report, const Stake& stake) {
    if (!reported_.add(replica, stake.members())) return 0;
    return weights_[{report.answer, report.reason, report.all_voted}] += stake.weight(replica);
  }

 private:
  VoteSet reported_;
  std::map<std::tuple<Answer, std::string, bool>, std::uint64_t> weights_;
};

class VoteRequester final : public Protocol {
 public:
  using Options = RequesterOptions;

  VoteRequester(const Options& options, const Deployment& deployment)
      : rule_(options, deployment.roster, deployment.self),
        plan_(options.calls),
        replayed_(deployment),
        deadline_(options.deadline) {
    if (!rule_.has_voters()) caller_.emplace(options.caller, deployment);
    if (!options.log.client) return;

    log_.emplace(options.log, deployment);
    const Group& replicas = *deployment.roster.find(options.log.replicas());
    replicas_ = replicas.agents;
    stake_ = Stake(replicas);

    const Value* client_options = &options.log.client->options;
    const std::uint32_t f = option_in<std::uint32_t>(client_options, "f").value_or(most_liars(replicas));
    witnesses_ = stake_.weighted() ? stake_.witness() : honest_witness(f);
    retry_ = *option_in<Duration>(client_options, "retry");
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    options.check(deployment, written, diagnostics);
    if (options.log.client)
      require_fixed_members(deployment.group.protocol, deployment.roster.find(options.log.replicas()), written.at,
                            diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    options.derive(deployment, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (!caller_ || !caller_->handle(view, input, out)) on_input(view, input, out);
    while (const auto ended = caller_ ? caller_->take_result() : std::nullopt) on_sample(view, *ended, out);
  }

 private:
  static constexpr std::uint32_t kDeadlineTimer = 1;
  /// Each `close` in the log makes the replicas report again. The waits double, beginning with the client's `retry`.
  static constexpr std::uint32_t kClosesMax = 8;

  struct Poll {
    PollTally tally;
    TallyWitnesses witnesses{};
    std::optional<Time> due{};  ///< The expiry of its timer.
    std::uint32_t closes = 0;
  };
  using Polls = std::map<std::uint64_t, Poll>;

  static TaskKey task_of(const View& view, std::uint64_t poll) { return task_key(view.peers.rank(view.self), poll); }
  static TimerKey timer_of(std::uint64_t poll) { return {.name = kDeadlineTimer, .id = poll}; }
  static std::uint64_t conversation_key(std::uint64_t poll, std::uint32_t sample) {
    return poll * kSamplesMax + sample;
  }

  void on_input(const View& view, const Input& input, Outbox& out) {
    if (log_)
      for (const PollEntry& entry : log_->handle(view, input, out)) on_logged(view, entry, out);
    match(
        input, [&](const Request& request) { open(view, request.number, out); },
        [&](const Message& message) {
          if (const auto* vote = message.body->as<ModelVote>()) on_vote(view, message.from, *vote, out);
          if (const auto* report = message.body->as<TallyReport>()) on_report(view, message.from, *report, out);
        },
        [&](const TimerFired& timer) {
          if (timer.key.name == kDeadlineTimer) on_deadline(view, timer.key.id, out);
        },
        [&](const Restarted&) {
          for (const auto& [number, poll] : polls_)
            if (poll.due) out.set_timer(timer_of(number), std::max(*poll.due, view.now) - view.now);
        });
  }

  void open(const View& view, std::uint64_t number, Outbox& out) {
    const auto [poll, is_new] = polls_.try_emplace(number, Poll{PollTally(rule_)});
    if (!is_new) return;
    out.emit(ResultWanted{.task = task_of(view, number)});
    out.emit(PollOpened{.poll = number, .task = task_of(view, number)});

    // Replicas ignore votes that precede the opening in the log, so the voters are asked after it.
    if (log_) return log_->submit(view, {PollEntry::Kind::open, view.self, number}, out);
    ask(view, poll, out);
  }

  void ask(const View& view, Polls::iterator poll, Outbox& out) {
    const std::uint64_t number = poll->first;
    const TaskKey task = task_of(view, number);
    if (deadline_) wait(view, poll, *deadline_, out);
    const std::optional<TokenUsage> tokens = replayed_.of_request(number);
    for (std::uint32_t sample = 0; sample < rule_.samples(); sample++) {
      if (caller_)
        caller_->begin(view, conversation_key(number, sample),
                       {.plan = with_tokens(plan_, tokens), .task = task, .sample = sample, .purpose = "vote"}, out);
      else
        out.send(rule_.voter(number, sample),
                 share(VoteRequest{
                     .poll = number, .task = task, .sample = sample, .logged = log_.has_value(), .tokens = tokens}));
    }
  }

  static void wait(const View& view, Polls::iterator poll, Duration duration, Outbox& out) {
    poll->second.due = view.now + duration;
    out.set_timer(timer_of(poll->first), duration);
  }

  void on_sample(const View& view, const ConversationResult& ended, Outbox& out) {
    const auto poll = polls_.find(ended.key / kSamplesMax);
    if (poll == polls_.end()) return;
    const auto sample = static_cast<std::uint32_t>(ended.key % kSamplesMax);
    const Answer answer = ended.ok() && !ended.truncated ? ended.answer : kNoAnswer;
    out.emit(VoteCast{.requester = view.self, .task = task_of(view, poll->first), .sample = sample, .answer = answer});
    count(view, poll, sample, answer, out);
  }

  void on_vote(const View& view, AgentId from, const ModelVote& vote, Outbox& out) {
    const auto poll = polls_.find(vote.poll);
    if (poll == polls_.end() || log_ || caller_) return;
    if (const auto sample = rule_.sample_of(vote.poll, from)) count(view, poll, *sample, vote.answer, out);
  }

  void count(const View& view, Polls::iterator poll, std::uint32_t sample, Answer answer, Outbox& out) {
    poll->second.tally.add(sample, answer);
    if (poll->second.tally.is_settled(rule_)) close(view, poll, out);
  }

  void close(const View& view, Polls::iterator poll, Outbox& out) {
    PollClosed closed = poll->second.tally.result(rule_);
    closed.requester = view.self;
    closed.poll = poll->first;
    closed.task = task_of(view, poll->first);
    const TallyReport report{.answer = closed.answer, .reason = closed.reason, .all_voted = closed.absent == 0};
    out.emit(std::move(closed));
    finish(view, poll, report, out);
  }

  void on_deadline(const View& view, std::uint64_t number, Outbox& out) {
    const auto poll = polls_.find(number);
    if (poll == polls_.end()) return;
    poll->second.due.reset();
    if (!log_) return close(view, poll, out);
    if (poll->second.closes++ == kClosesMax) return finish(view, poll, {.reason = std::string(kNoTally)}, out);
    log_->submit(view, {PollEntry::Kind::close, view.self, number}, out);
  }

  void on_logged(const View& view, const PollEntry& entry, Outbox& out) {
    const auto poll = polls_.find(entry.poll);
    if (poll == polls_.end()) return;
    if (entry.kind == PollEntry::Kind::open) return ask(view, poll, out);
    wait(view, poll, repeated(retry_, std::uint64_t{1} << (poll->second.closes - 1)), out);
  }

  void on_report(const View& view, AgentId from, const TallyReport& report, Outbox& out) {
    const auto poll = polls_.find(report.poll);
    if (poll == polls_.end() || !replicas_.contains(from)) return;
    if (poll->second.witnesses.add(replicas_.rank(from), report, stake_) >= witnesses_) finish(view, poll, report, out);
  }

  void finish(const View& view, Polls::iterator poll, const TallyReport& report, Outbox& out) {
    const std::uint64_t number = poll->first;
    if (report.answer != kNoAnswer)
      out.emit(ResultAccepted{.task = task_of(view, number), .answer = report.answer});
    else
      out.emit(ResultAbandoned{.task = task_of(view, number), .reason = report.reason});

    if (poll->second.due) out.cancel_timer(timer_of(number));
    for (std::uint32_t sample = 0; sample < rule_.samples() && !report.all_voted; sample++) {
      if (poll->second.tally.has(sample)) continue;
      if (caller_)
        caller_->cancel(view, conversation_key(number, sample), out);
      else
        out.send(rule_.voter(number, sample), share(VoteCancel{.poll = number}));
    }
    polls_.erase(poll);
  }

  const VoteRule rule_;
  const CallPlan plan_;
  const ReplayedTokens replayed_;
  const std::optional<Duration> deadline_;
  std::optional<ModelCaller> caller_;  ///< It exists only without voters.
  std::optional<VoteLog> log_;         ///< It exists only with replicas, which the next four fields describe.
  AgentRange replicas_{};
  Stake stake_{1U};
  std::uint64_t witnesses_ = 1;
  Duration retry_{};
  Polls polls_;
};

const bool registered =
    ProtocolCatalog::add<VoteRequester>(
        {.name = "vote_requester",
         .family = "models",
         .summary = "has each task of its workload answered several times, and accepts the answer with enough votes",
         .about = "The answers come from its own calls to a model, or from `voters`. With `consensus_client`, replicas "
                  "count the votes and agree on the result. The result is wrong if most answers are.",
         .example =
             "- { group: user, stack: [vote_requester], vote_requester: { samples: 5, calls: { input_tokens: 2000, "
             "output_tokens: 300 } }, workload: { requests: 100, every: 1s } }",
         .traits = {.reads = "workload, workload.tokens, crypto if consensus_client is given",
                    .serves = "polls",
                    .idle_when_silent = true,
                    .known_peers = true,
                    .finite_work = true}}) &&
    declare_promises("vote_requester",
                     {.checks = "result_support",
                      .timers = "deadline, caller.timeout, caller.backoff_cap, caller.retry_after_cap",
                      .longest_bound = longest_conversation}) &&
    declare_timers("vote_requester", {{kOtherTimers, "deadline"}});

}  // namespace
}  // namespace conclave
