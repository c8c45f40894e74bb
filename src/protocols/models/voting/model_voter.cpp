// A voter: it has its model answer each task that a requester sends, and votes for that answer. If the conversation
// fails or its reply is truncated, it abstains, so that the poll need not wait for its deadline.

#include <map>
#include <optional>
#include <utility>

#include "core/promises.hpp"
#include "core/timer_meanings.hpp"
#include "core/timer_names.hpp"
#include "protocols/models/caller/capped_backoff.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "protocols/models/caller/workload_calls.hpp"
#include "protocols/models/voting/voter_options.hpp"
#include "words/models/votes.hpp"

namespace conclave {

const ParamTable& VoterOptions::params() {
  static const auto table =
      Params<VoterOptions>()
          .add("caller", &VoterOptions::caller, "the provider and the model, retries and the voter's budget")
          .add("calls", &VoterOptions::calls, "the conversation that gives one answer")
          .add("consensus_client", &VoterOptions::log,
               "options of the client that submits its votes, if the requester has this option too; `outstanding` is "
               "64 by default");
  return table;
}

void VoterOptions::check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const {
  const Value* plan = written.find("calls");
  caller.check(deployment, written, "caller", diagnostics);
  caller.check_plan(calls, deployment, plan ? plan->at : written.at, diagnostics);
  log.check(deployment, written, diagnostics);
}

namespace {

class ModelVoter final : public Protocol {
 public:
  using Options = VoterOptions;

  ModelVoter(const Options& options, const Deployment& deployment)
      : plan_(options.calls), caller_(options.caller, deployment) {
    if (options.log.client) log_.emplace(options.log, deployment);
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    options.check(deployment, written, diagnostics);
  }

  static void derive(Options& options, const Deployment&, Derivation& derivation) {
    note_capped_backoff(options.caller, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (!caller_.handle(view, input, out)) {
      if (log_) log_->handle(view, input, out);
      match(input, [&](const Message& message) {
        if (const auto* request = message.body->as<VoteRequest>()) on_request(view, message.from, *request, out);
        if (const auto* cancel = message.body->as<VoteCancel>()) on_cancel(view, {message.from, cancel->poll}, out);
      });
    }
    while (const auto ended = caller_.take_result()) vote(view, *ended, out);
  }

 private:
  using PollName = std::pair<AgentId, std::uint64_t>;
  struct Asked {
    AgentId requester;
    VoteRequest request;
  };

  /// True the first time for each poll. So a duplicate request, or one that its cancellation overtook, costs nothing.
  bool is_new(const PollName& name) {
    std::uint64_t& seen = seen_[{name.first, name.second / 64}];
    const std::uint64_t bit = std::uint64_t{1} << name.second % 64;
    return (std::exchange(seen, seen | bit) & bit) == 0;
  }

  void on_request(const View& view, AgentId requester, const VoteRequest& request, Outbox& out) {
    if (!is_new({requester, request.poll})) return;
    const std::uint64_t key = ++conversations_;
    asked_.emplace(key, Asked{requester, request});
    keys_.emplace(PollName{requester, request.poll}, key);
    caller_.begin(view, key,
                  {.plan = with_tokens(plan_, request.tokens),
                   .task = request.task,
                   .sample = request.sample,
                   .purpose = "vote",
                   .part_of = {.owner = requester}},
                  out);
  }

  void on_cancel(const View& view, const PollName& name, Outbox& out) {
    if (is_new(name)) return;
    const auto key = keys_.extract(name);
    if (!key) return;
    asked_.erase(key.mapped());
    caller_.cancel(view, key.mapped(), out);
  }

  void vote(const View& view, const ConversationResult& ended, Outbox& out) {
    const auto asked = asked_.extract(ended.key);
    const auto& [requester, request] = asked.mapped();
    keys_.erase({requester, request.poll});

    const Answer answer = ended.ok() && !ended.truncated ? ended.answer : kNoAnswer;
    out.emit(VoteCast{.requester = requester, .task = request.task, .sample = request.sample, .answer = answer});
    if (request.logged && log_)
      return log_->submit(view, {PollEntry::Kind::vote, requester, request.poll, answer}, out);
    out.send(requester, share(ModelVote{.poll = request.poll, .answer = answer}));
  }

  const CallPlan plan_;
  ModelCaller caller_;
  std::optional<VoteLog> log_;
  std::uint64_t conversations_ = 0;
  std::map<std::uint64_t, Asked> asked_;    ///< The key is that of the open conversation.
  std::map<PollName, std::uint64_t> keys_;  ///< The key of each poll's open conversation.
  std::map<PollName, std::uint64_t> seen_;  ///< Each entry has one bit for each of 64 consecutive polls.
};

const bool registered =
    ProtocolCatalog::add<ModelVoter>(
        {.name = "model_voter",
         .family = "models",
         .summary = "answers the tasks of a `vote_requester` with a language model, and votes for its answer",
         .about = "If its conversation fails, it abstains. Voters with different models belong in different groups.",
         .example = "- { group: voter, count: 5, stack: [model_voter], model_voter: { calls: { input_tokens: 2000, "
                    "output_tokens: 300 } } }",
         .traits = {.reads = "crypto if consensus_client is given", .idle_when_silent = true, .known_peers = true}}) &&
    declare_promises("model_voter", {.timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap"}) &&
    declare_timers("model_voter", {{kOtherTimers, "caller.timeout"}}) &&
    add_timer_meaning({.component = "model_voter", .timer = "caller.timeout", .if_other_length = "pause_before_call"});

}  // namespace
}  // namespace conclave
