// Ignore context: an otherwise honest replica that ignores its group's validity predicate (the data context). As a
// leader it proposes requests that the others must refuse, and as a backup it votes for such a proposal.
//
// The behaviour overrules the context during each step, so it need not know how the protocol proposes.

#include <optional>
#include <utility>

#include "core/faults/window_bound_behaviour.hpp"
#include "words/consensus/context_override.hpp"

namespace conclave {
namespace {

class IgnoreContext final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    std::optional<bool> refuse_valid;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "refuse_valid", &Options::refuse_valid, "also refuse each valid request that is sent to the replica");
      return table;
    }
  };
  IgnoreContext(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("ignore_context", deployment, options.window()),
        refuses_valid_(options.refuse_valid == true) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (!acts(view)) return forward(view, input, out);

    if (!std::exchange(begun_, true)) inject(out, "orders anything");

    const auto* message = refuses_valid_ ? std::get_if<Message>(&input) : nullptr;
    const bool inverts = message && message->body->innermost().meaning().role == MessageRole::request;
    const ContextOverride meanwhile(inverts ? ContextOverride::Answer::invert : ContextOverride::Answer::accept);
    forward(view, input, out);
  }

 private:
  const bool refuses_valid_;
  bool begun_ = false;
};

const bool registered = BehaviourCatalog::add<IgnoreContext>(
    {.name = "ignore_context",
     .family = "consensus",
     .summary = "proposes and votes for requests that the validity predicate rejects",
     .about = "The replica orders every request, regardless of the `context` of its group. Honest replicas must reject "
              "its proposals, with the reason in `proposal_refused`, and replace it as leader. It keeps the requests "
              "that it has accepted when the period ends.",
     .example = "- { behaviour: ignore_context, agents: \"replica[0]\" }",
     .traits = {.applies_if = "context is given and context is not any", .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
