// Claim and idle: a worker that takes tasks, says that it has them, and never computes or calls its model.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class ClaimAndIdle final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  ClaimAndIdle(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("claim_and_idle", deployment, options.window()) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool work =
        std::holds_alternative<Compute>(wanted) || (message && hierarchy::is(*message->body, hierarchy::kModelCall));
    if (!work || !acts(view)) return out.put(wanted);
    inject(out, "idled");
  }
};

const bool registered =
    BehaviourCatalog::add<ClaimAndIdle>(
        {.name = "claim_and_idle",
         .family = "hierarchy",
         .summary = "accepts tasks and does not execute them",
         .about = "The worker skips every computation and model call, but still lists the task in its heartbeats. Its "
                  "manager must eventually give the task to another worker.",
         .example = "- { behaviour: claim_and_idle, agents: \"member[12]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("claim_and_idle", kAttackedMember);

}  // namespace
}  // namespace conclave
