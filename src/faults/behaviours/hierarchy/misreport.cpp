// Misreport: changes the results that it reports or passes on. Those of others are signed by them, so that whoever
// verifies sees it; its own it signs again.

#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class Misreport final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    Probability share = Probability::of(1);
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>().add("share", &Options::share, "probability that a result is changed");
      return table;
    }
  };
  Misreport(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("misreport", deployment, options.window()), share_(options.share) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !hierarchy::is(*message->body, hierarchy::kResult) || !draws().hits(share_))
      return out.put(wanted);
    Lie lie;
    RecordPtr changed = message->body->type->edit(*message->body, lie);
    if (lie.worker == view.self) changed = view.crypto.sign_again(*changed);
    inject(out, "misreported", *message);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  struct Lie final : FieldEditor {
    void number(std::string_view name, std::uint64_t& value) override {
      if (name == "value") value++;
    }
    void agent(std::string_view name, AgentId& value) override {
      if (name == "worker") worker = value;
    }
    AgentId worker = kNobody;
  };

  const Probability share_;
};

const bool registered =
    BehaviourCatalog::add<Misreport>(
        {.name = "misreport",
         .family = "hierarchy",
         .summary = "falsifies results on their way to the root",
         .about =
             "A manager alters the results of its subordinates, which invalidates their signatures. A worker signs a "
             "wrong result. This tests aggregation that trusts intermediate members.",
         .example = "- { behaviour: misreport, agents: \"member[7]\", share: 10% }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("misreport", kAttackedMember);
const bool kMisreportDeclared = declare_fault_options(BehaviourKind::kName, "misreport", {.off_if = "share is 0%"});

}  // namespace
}  // namespace conclave
