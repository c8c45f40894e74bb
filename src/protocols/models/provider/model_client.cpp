// A single agent that has one conversation with a language model for each request of its workload, and accepts the
// model's answer.

#include <deque>

#include "core/catalog.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "protocols/models/caller/workload_calls.hpp"

namespace conclave {
namespace {

class ModelClient final : public Protocol {
 public:
  struct Options {
    CallerOptions caller;
    CallPlan calls;
    std::optional<std::uint32_t> outstanding;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("caller", &Options::caller, "provider, model, retries, fallbacks and the agent's budget")
              .add("calls", &Options::calls,
                   "the conversation for each request; token counts that the workload replays take precedence")
              .add("outstanding", &Options::outstanding,
                   "maximum number of concurrent conversations; further requests wait. No limit if not given",
                   {.least = 1});
      return table;
    }
  };

  ModelClient(const Options& options, const Deployment& deployment)
      : caller_(options.caller, deployment),
        plan_(options.calls),
        outstanding_(options.outstanding),
        rank_(deployment.group.agents.rank(deployment.self)),
        replayed_(deployment),
        has_model_(options.caller.model.has_value()) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_workload_calls(options.caller, options.calls, deployment, written, diagnostics);
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_workload_calls(options.caller, options.calls, deployment, derivation);
    note_replayed_models(options.caller, deployment, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (const auto* request = std::get_if<Request>(&input)) {
      out.emit(ResultWanted{.task = task_key(rank_, request->number)});
      waiting_.push_back(request->number);
    } else {
      caller_.handle(view, input, out);
    }
    report_results(out);
    while (!waiting_.empty() && (!outstanding_ || caller_.open() < *outstanding_)) {
      caller_.begin(view, waiting_.front(), conversation_for(waiting_.front()), out);
      waiting_.pop_front();
      report_results(out);
    }
  }

 private:
  Conversation conversation_for(std::uint64_t request) const {
    const std::string_view named = has_model_ ? std::string_view() : replayed_.model_of(request);
    return {.plan = with_tokens(plan_, replayed_.of_request(request)),
            .task = task_key(rank_, request),
            .model = std::string(caller_.model(named) ? named : std::string_view()),
            .request = request};
  }

  void report_results(Outbox& out) {
    while (const std::optional<ConversationResult> ended = caller_.take_result()) {
      const TaskKey task = task_key(rank_, ended->key);
      if (ended->ok())
        out.emit(ResultAccepted{.task = task, .answer = ended->answer, .parts = {}});
      else
        out.emit(ResultAbandoned{.task = task, .reason = std::string(name(ended->result))});
    }
  }

  ModelCaller caller_;
  const CallPlan plan_;
  const std::optional<std::uint32_t> outstanding_;
  const std::uint32_t rank_;
  const ReplayedTokens replayed_;
  const bool has_model_;               ///< it replaces those of replayed rows
  std::deque<std::uint64_t> waiting_;  ///< numbers of requests
};

const bool registered = ProtocolCatalog::add<ModelClient>(
    {.name = kModelClient,
     .family = "models",
     .summary = "has one conversation with a language model for each request of its workload",
     .about = "A conversation is a sequence of calls whose context grows. The client retries a refused call with "
              "backoff, can fall back to other providers and models, and keeps its budgets. It accepts the answer of "
              "the last call. This is the single agent with which teams are compared.",
     .example = "model_client: { calls: { turns: 20, input_tokens: 2000, output_tokens: 300, growth: 500 } }",
     .traits = {.reads = "workload, workload.tokens, workload.models", .serves = "model_requests"}});

}  // namespace
}  // namespace conclave
