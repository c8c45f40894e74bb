// Over-claim: says that it can do everything perfectly. What it is given takes as long as its true abilities need.

#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class OverClaim final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    std::uint32_t ability = 100;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "ability", &Options::ability, "the ability that it claims for every skill", {.most = 100});
      return table;
    }
  };
  OverClaim(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("over_claim", deployment, options.window()), ability_(options.ability) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !hierarchy::is(*message->body, hierarchy::kProfile)) return out.put(wanted);
    Boast boast(ability_);
    RecordPtr changed = message->body->type->edit(*message->body, boast);
    inject(out, "over-claimed", *message);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  struct Boast final : FieldEditor {
    explicit Boast(std::uint32_t claimed) : ability(claimed) {}
    void number(std::string_view name, std::uint64_t& value) override {
      if (name == "abilities") value = ability;
    }
    const std::uint32_t ability;
  };

  const std::uint32_t ability_;
};

const bool registered =
    BehaviourCatalog::add<OverClaim>(
        {.name = "over_claim",
         .family = "hierarchy",
         .summary = "claims abilities that it does not have",
         .about = "Its profile claims every skill, but its work shows its real ability. This tests whether the root "
                  "compares declared abilities with observed ones.",
         .example = "- { behaviour: over_claim, agents: \"member[12]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("over_claim", kAttackedMember);

}  // namespace
}  // namespace conclave
