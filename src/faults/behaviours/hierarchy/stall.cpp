// Stall: work neither goes down nor comes up through it, but it beats as if all were well. What it had handed on before
// is done, and nobody hears of it.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class Stall final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  Stall(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("stall", deployment, options.window()) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool work = message && (hierarchy::is(*message->body, hierarchy::kOrder) ||
                                  hierarchy::is(*message->body, hierarchy::kResult));
    if (!work || !acts(view)) return out.put(wanted);
    inject(out, "stalled", *message);
  }
};

const bool registered =
    BehaviourCatalog::add<Stall>({.name = "stall",
                                  .family = "hierarchy",
                                  .summary = "passes on no work, but keeps sending heartbeats",
                                  .about = "It sends neither orders nor results. This models a hung manager or worker "
                                           "in which another thread still answers health checks.",
                                  .example = "- { behaviour: stall, agents: \"member[7]\", from: 500ms }",
                                  .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("stall", kAttackedMember);

}  // namespace
}  // namespace conclave
