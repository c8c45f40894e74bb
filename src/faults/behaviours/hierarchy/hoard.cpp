// Hoard: a manager that takes every task and hands none on. It beats, joins and answers as it should, so that nobody
// misses it; only its tasks are never done.

#include "core/behaviour.hpp"
#include "core/faults/fault_options.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class Hoard final : public Behaviour {
 public:
  struct Options : WindowOptions {
    Probability share = Probability::of(1);
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>().add("share", &Options::share, "probability that a task is kept");
      return table;
    }
  };
  Hoard(const Options& options, const Deployment& deployment)
      : Behaviour("hoard", deployment, options.window()), share_(options.share) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !hierarchy::is(*message->body, hierarchy::kOrder) || !draws().hits(share_))
      return out.put(wanted);
    inject(out, "hoarded", *message);
  }

 private:
  const Probability share_;
};

const bool registered = BehaviourCatalog::add<Hoard>(
    {.name = "hoard",
     .family = "hierarchy",
     .summary = "accepts tasks and does not delegate them",
     .about = "The manager keeps all or some of its tasks and appears alive. Heartbeats do not detect this. It takes a "
              "deadline for tasks (`enforce_deadlines` or `task_timeout`).",
     .example = "- { behaviour: hoard, agents: \"member[7]\", from: 500ms }",
     .traits = {.idle_when_silent = true}});
const bool kHoardDeclared = declare_fault_options(BehaviourKind::kName, "hoard", {.off_if = "share is 0%"});

}  // namespace
}  // namespace conclave
