// Ignore context: an honest replica to which the data context of its group means nothing. As a leader it proposes what
// the others must refuse, and as a backup it votes for such a proposal.
//
// It is the protocol itself, made without its context, so it needs to know nothing of how one proposes.

#include "core/behaviour.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {
namespace {

class IgnoreContext final : public Behaviour {
 public:
  IgnoreContext(const NoOptions&, const Deployment& deployment)
      : Behaviour("ignore_context", deployment, TimeWindow()) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) {
      const WithoutContext meanwhile;
      replace_inner(another_inner());
      inject(out, "orders anything");
    }
    forward(view, input, out);
  }
};

const bool registered = BehaviourCatalog::add<IgnoreContext>(
    {.name = "ignore_context",
     .family = "consensus",
     .summary = "proposes and votes for requests that the validity predicate rejects",
     .about = "The replica orders every request, regardless of the `context` of its group. Honest replicas must reject "
              "its proposals, with the reason in `proposal_refused`, and replace it as leader.",
     .example = "- { behaviour: ignore_context, agents: \"replica[0]\" }",
     .traits = {.applies_if = "context is given and context is not any"}});

}  // namespace
}  // namespace conclave
