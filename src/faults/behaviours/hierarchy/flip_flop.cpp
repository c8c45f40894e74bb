// Flip-flop: a manager that misses its reports again and again although they are there. It does not listen to one of
// them for a while, says that it is gone, and turns to the next. Each time the organisation changes, and changes back.

#include <set>

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class FlipFlop final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    Duration every = std::chrono::milliseconds(600);
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>().add("every", &Options::every, "time after which it ignores the next subordinate",
                                       {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };
  FlipFlop(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("flip_flop", deployment, options.window()), every_(options.every) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (!message || !acts(view)) return forward(view, input, out);
    if (hierarchy::is(*message->body, hierarchy::kJoined)) reports_.insert(message->from);
    const auto turn = static_cast<std::uint64_t>((view.now - window().from) / every_);
    if (!reports_.contains(message->from) || reports_.size() < 2) return forward(view, input, out);
    const auto position = static_cast<std::uint64_t>(std::distance(reports_.begin(), reports_.find(message->from)));
    if (turn % reports_.size() != position) return forward(view, input, out);
    inject(out, "ignored", message->body->type->name, message->from);
  }

 private:
  const Duration every_;
  std::set<AgentId> reports_;  ///< that have ever said to have joined
};

const bool registered =
    BehaviourCatalog::add<FlipFlop>(
        {.name = "flip_flop",
         .family = "hierarchy",
         .summary = "a manager that suspects live subordinates, one after another",
         .about = "Each false alarm causes one reorganisation, and another when the suspected member returns. The root "
                  "must identify the manager before reorganisations crowd out the work.",
         .example = "- { behaviour: flip_flop, agents: \"member[7]\", every: 600ms }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("flip_flop", kAttackedMember);

}  // namespace
}  // namespace conclave
