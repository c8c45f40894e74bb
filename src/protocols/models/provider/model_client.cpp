// A single agent that has one conversation with a language model for each request of its workload, and accepts the
// model's answer. In a cascade, a reviewer judges that answer, and after a rejection the next model gets the task.
//
// With `escalate_to`, the next model gets a rejected task anew, under the purpose `escalation`. The task fails if any
// of its conversations does.

#include <deque>
#include <map>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/timer_meanings.hpp"
#include "core/timer_names.hpp"
#include "protocols/models/caller/capped_backoff.hpp"
#include "protocols/models/caller/longest_conversation.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "protocols/models/caller/workload_calls.hpp"

namespace conclave {
namespace {

struct CascadeReview : FallbackOptions {
  CallPlan calls{};
  static const ParamTable& params() {
    static const auto table =
        Params<CascadeReview>()
            .add("provider", &CascadeReview::provider, "name of its group; by default the caller's `provider`")
            .add("model", &CascadeReview::model, "by default the provider's first model")
            .add("calls", &CascadeReview::calls, "the conversation; the output under review is added to its input");
    return table;
  }
};

class ModelClient final : public Protocol {
 public:
  struct Options {
    CallerOptions caller;
    CallPlan calls;
    std::optional<std::uint32_t> outstanding;
    std::vector<FallbackOptions> escalate_to;
    std::optional<CascadeReview> review;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("caller", &Options::caller, "provider, model, retries, fallbacks and the agent's budget")
              .add("calls", &Options::calls,
                   "the conversation for each request; token counts that the workload replays take precedence")
              .add("outstanding", &Options::outstanding,
                   "maximum number of concurrent conversations; further requests wait. No limit if not given",
                   {.least = 1})
              .add("escalate_to", &Options::escalate_to,
                   "providers and models that get the task in this order, each if `review` has rejected the answer "
                   "before it; the last one's answer is accepted without a review")
              .add("review", &Options::review, "the reviewer that decides whether a task is escalated")
              .only_if("escalate_to is given");
      return table;
    }
  };

  ModelClient(const Options& options, const Deployment& deployment)
      : caller_(options.caller, deployment),
        plan_(options.calls),
        outstanding_(options.outstanding),
        rank_(deployment.group.agents.rank(deployment.self)),
        replayed_(deployment),
        has_model_(options.caller.model.has_value()) {
    if (options.escalate_to.empty() || !options.review) return;
    for (const FallbackOptions& choice : options.escalate_to)
      escalations_.push_back(caller_.add_choice(choice, deployment));
    review_ =
        std::make_unique<Conversation>(Conversation{.plan = options.review->calls,
                                                    .purpose = "review",
                                                    .first_choice = caller_.add_choice(*options.review, deployment)});
    if (review_->plan.kind.empty()) review_->plan.kind = plan_.kind;
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const std::size_t errors = diagnostics.count();
    check_workload_calls(options.caller, options.calls, deployment, written, diagnostics);
    if (options.escalate_to.empty() || diagnostics.count() > errors) return;

    const Value& list = *written.find("escalate_to");
    if (!options.review)
      return diagnostics.error(list.at, "`escalate_to` needs a `review`, which rejects answers",
                               "expected `review: { model: NAME, calls: { input_tokens: 300, output_tokens: 20 } }`");
    for (std::size_t i = 0; i < options.escalate_to.size() && diagnostics.count() == errors; i++) {
      const FallbackOptions& choice = options.escalate_to[i];
      options.caller.check_choice(choice, deployment, list.items[i], diagnostics);
      check_workload_plan(options.caller.with_first(choice), options.calls, deployment, written, diagnostics);
    }

    const Value& review = *written.find("review");
    options.caller.check_choice(*options.review, deployment, review, diagnostics);
    options.caller.with_first(*options.review).check_plan(options.review->calls, deployment, review.at, diagnostics);
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_workload_calls(deployment, derivation);
    note_replayed_models(options.caller, deployment, derivation);
    note_capped_backoff(options.caller, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (const auto* request = std::get_if<Request>(&input)) {
      out.emit(ResultWanted{.task = task_key(rank_, request->number)});
      waiting_.push_back(request->number);
    } else {
      caller_.handle(view, input, out);
    }

    take_results(view, out);
    while (!waiting_.empty() && (!outstanding_ || caller_.open() < *outstanding_)) {
      caller_.begin(view, waiting_.front(), first_attempt(waiting_.front()), out);
      waiting_.pop_front();
      take_results(view, out);
    }
  }

 private:
  /// The state of a task whose first answer has come.
  struct Cascade {
    std::uint32_t rejections = 0;
    std::optional<Answer> in_review{};
  };

  Conversation attempt(std::uint64_t request) const {
    return {.plan = with_tokens(plan_, replayed_.of_request(request)), .task = task_key(rank_, request)};
  }

  Conversation first_attempt(std::uint64_t request) const {
    Conversation first = attempt(request);
    first.request = request;
    if (const std::string_view named = replayed_.model_of(request); !has_model_ && caller_.model(named))
      first.model = named;
    return first;
  }

  void take_results(const View& view, Outbox& out) {
    while (const std::optional<ConversationResult> ended = caller_.take_result()) {
      const TaskKey task = task_key(rank_, ended->key);
      if (!ended->ok()) {
        out.emit(ResultAbandoned{.task = task, .reason = std::string(name(ended->result))});
        cascades_.erase(ended->key);
      } else if (review_) {
        continue_cascade(view, *ended, out);
      } else {
        out.emit(ResultAccepted{.task = task, .answer = ended->answer, .parts = {}});
      }
    }
  }

  void continue_cascade(const View& view, const ConversationResult& ended, Outbox& out) {
    const TaskKey task = task_key(rank_, ended.key);
    Cascade& cascade = cascades_[ended.key];
    const std::optional<Answer> reviewed = std::exchange(cascade.in_review, std::nullopt);

    if (reviewed && !ended.accepted) {
      Conversation next = attempt(ended.key);
      next.first_choice = escalations_[cascade.rejections++];
      next.sample = cascade.rejections;
      next.purpose = "escalation";
      caller_.begin(view, ended.key, std::move(next), out);
    } else if (!reviewed && cascade.rejections < escalations_.size()) {
      Conversation review = *review_;
      review.task = task;
      review.sample = cascade.rejections;
      review.reviewed = cascade.in_review = ended.answer;
      review.context_tokens = ended.last_turn.output;
      caller_.begin(view, ended.key, std::move(review), out);
    } else {
      out.emit(ResultAccepted{
          .task = task, .answer = reviewed.value_or(ended.answer), .parts = {}, .reviewed = reviewed.has_value()});
      cascades_.erase(ended.key);
    }
  }

  ModelCaller caller_;
  const CallPlan plan_;
  const std::optional<std::uint32_t> outstanding_;
  const std::uint32_t rank_;
  const ReplayedTokens replayed_;
  const bool has_model_;                       ///< The caller's `model` replaces those of replayed rows.
  std::vector<std::uint32_t> escalations_;     ///< The caller's choice for each entry of `escalate_to`.
  std::unique_ptr<Conversation> review_;       ///< What all reviews share. It is null without `escalate_to`.
  std::deque<std::uint64_t> waiting_;          ///< The numbers of the requests that wait for a free conversation.
  std::map<std::uint64_t, Cascade> cascades_;  ///< The key is the request's number.
};

const bool registered =
    ProtocolCatalog::add<ModelClient>(
        {.name = kModelClient,
         .family = "models",
         .summary = "has one conversation with a language model for each request of its workload",
         .about =
             "A conversation is a sequence of calls whose context grows. The client retries a refused call with "
             "backoff, can fall back to other providers and models, and keeps its budgets. It accepts the answer of "
             "the last call, or with `escalate_to` passes a rejected task to the next model. This is the single agent "
             "with which teams are compared.",
         .example = "model_client: { calls: { turns: 20, input_tokens: 2000, output_tokens: 300, growth: 500 } }",
         .traits = {.reads = "workload, workload.tokens, workload.models",
                    .serves = "model_requests",
                    .idle_when_silent = true,
                    .known_peers = true,
                    .finite_work = true}}) &&
    declare_promises("model_client", {.checks = "model_progress",
                                      .timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap",
                                      .longest_bound = longest_conversation}) &&
    declare_timers(kModelClient, {{kOtherTimers, "caller.timeout"}}) &&
    add_timer_meaning({.component = kModelClient, .timer = "caller.timeout", .if_other_length = "pause_before_call"});

}  // namespace
}  // namespace conclave
