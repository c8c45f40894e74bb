// Delegate in cycles: a manager that hands tasks back to whoever gave them to it, so that they go round for ever if the
// other one takes them.

#include "core/behaviour.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class DelegateInCycles final : public Behaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  DelegateInCycles(const Options& options, const Deployment& deployment)
      : Behaviour("delegate_in_cycles", deployment, options.window()) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* message = std::get_if<Message>(&input))
      if (hierarchy::is(*message->body, hierarchy::kOrder)) giver_ = message->from;
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool order = message && hierarchy::is(*message->body, hierarchy::kOrder);
    if (!order || !acts(view) || giver_ == kNobody) return out.put(wanted);
    inject(out, "handed back", *message);
    out.send(giver_, message->body);
  }

 private:
  AgentId giver_ = kNobody;
};

const bool registered =
    BehaviourCatalog::add<DelegateInCycles>(
        {.name = "delegate_in_cycles",
         .family = "hierarchy",
         .summary = "delegates tasks back to its own manager",
         .about = "A manager that accepted an order from a subordinate would pass the task around in a cycle. Honest "
                  "members reject such orders, so the tasks are only late until the delegating manager is dismissed.",
         .example = "- { behaviour: delegate_in_cycles, agents: \"member[7]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("delegate_in_cycles", kAttackedMember);

}  // namespace
}  // namespace conclave
