// Server errors: during a period, a provider's front end fails calls at once, as a service does with the status 500 or
// 529. These calls never reach its limits. Calls that are in progress continue.

#include "core/behaviour.hpp"
#include "words/models/events.hpp"
#include "words/models/seen_calls.hpp"

namespace conclave {
namespace {

class ServerErrors final : public Behaviour {
 public:
  struct Options : WindowOptions {
    Probability probability = Probability::of(1);
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>().add("probability", &Options::probability, "probability that a call fails");
      return table;
    }
  };

  ServerErrors(const Options& options, const Deployment& deployment)
      : Behaviour("server_errors", deployment, MessageOptions{options, {}, options.probability, {}}) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    const auto* call = message ? message->body->as<ModelCall>() : nullptr;
    if (call && !seen_.add(message->from, call->id)) return;
    if (!call || !strikes(view, *call)) return forward(view, input, out);

    inject(out, "failed a call", ModelCall::kName, message->from);
    out.emit(CallRefused{
        .caller = message->from, .id = call->id, .model = call->model, .reason = std::string(name(CallResult::error))});
    out.send(message->from, share(ModelRefusal{.id = call->id, .reason = CallResult::error}));
  }

 private:
  SeenCalls seen_;  ///< A duplicate must not get another decision than the first copy.
};

const bool registered = BehaviourCatalog::add<ServerErrors>(
    {.name = "server_errors",
     .family = "models",
     .summary = "makes a model provider answer calls with a server error",
     .benign = true,
     .about = "Each call that arrives during the period fails at once with the reason `error`, so callers retry and "
              "fall back without waiting for their `timeout`. The call is not billed, and takes nothing from the "
              "limits. A model's option `errors` is the share that fails at all times.",
     .example = "- { behaviour: server_errors, agents: provider, until: 5min, probability: 80% }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
