// Hoard: a manager that takes every task and hands none on. It beats, joins and answers as it should, so that nobody
// misses it; only its tasks are never done.

#include <optional>

#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class Hoard final : public WindowBoundBehaviour {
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
      : WindowBoundBehaviour("hoard", deployment, options.window()),
        share_(options.share),
        task_draws_(Stream(deployment.seed, "hoard").child(deployment.roster.random_key(deployment.self))) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !hierarchy::is(*message->body, hierarchy::kOrder) || !keeps(*message->body))
      return out.put(wanted);
    inject(out, "hoarded", *message);
  }

 private:
  /// Reads the name of an order's task, which precedes the task's description.
  struct OrderedTask final : FieldEditor {
    void number(std::string_view name, std::uint64_t& value) override {
      if (name == "job" && !job) job = value;
      if (name == "task" && !task) task = value;
    }
    std::optional<std::uint64_t> job, task;
  };

  /// The draw belongs to the task, because a manager repeats an order until it is answered.
  bool keeps(const Record& order) const {
    OrderedTask name;
    order.type->edit(order, name);
    return share_.hits(task_draws_.child(name.job.value_or(0)).at(name.task.value_or(0)));
  }

  const Probability share_;
  const Stream task_draws_;
};

const bool registered =
    BehaviourCatalog::add<Hoard>(
        {.name = "hoard",
         .family = "hierarchy",
         .summary = "accepts tasks and does not delegate them",
         .about =
             "The manager keeps all or some of its tasks and appears alive. Heartbeats do not detect this. It takes a "
             "deadline for tasks (`enforce_deadlines` or `task_timeout`).",
         .example = "- { behaviour: hoard, agents: \"member[7]\", from: 500ms }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("hoard", kAttackedMember);
const bool kHoardDeclared = declare_fault_options(BehaviourKind::kName, "hoard", {.off_if = "share is 0%"});

}  // namespace
}  // namespace conclave
