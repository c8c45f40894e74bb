// Forged dependency: says that its message depends on messages that were never sent. Its receiver waits for them for
// ever.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "faults/behaviours/delivery/causal_counts.hpp"

namespace conclave {
namespace {

class ForgedDependency final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::uint64_t by = 1;
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add(
          "by", &Options::by, "number of nonexistent messages claimed for each sender", {.least = 1});
      return table;
    }
  };
  ForgedDependency(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("forged_dependency", deployment, options), by_(options.by) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    CausalCountsEditor forge;
    forge.about = message->peer;
    forge.not_from = view.self;
    forge.by = by_;
    RecordPtr changed = message->body->type->edit(*message->body, forge);
    if (forge.changes == 0) return out.put(wanted);
    inject(out, "forged dependencies", message->body->type->name, message->peer, forge.changes);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  const std::uint64_t by_;
};

const bool registered =
    BehaviourCatalog::add<ForgedDependency>(
        {.name = "forged_dependency",
         .family = "delivery",
         .summary = "claims that its messages depend on messages that were never sent",
         .about =
             "In its messages of the `causal` layer, it raises the counts of messages that others have sent to the "
             "same receivers. A receiver then buffers this message and all later ones of the Byzantine agent, in "
             "a bounded buffer. Honest agents that deliver its other messages can inherit the dependency, and their "
             "messages then wait too.",
         .example = "- { behaviour: forged_dependency, agents: \"peer[3]\", probability: 10% }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("forged_dependency", kAttackedCausalLayer);

}  // namespace
}  // namespace conclave
