// Slow: takes longer over what it does: an overloaded machine, a pause of the garbage collector, a disk that hangs.
// What comes meanwhile waits, so a little too slow becomes very late under load.

#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

class Slow final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    Duration by{};
    static const ParamTable& params() {
      static const auto table = message_params<Options>().require("by", &Options::by, "extra processing time per input",
                                                                  {.most = std::chrono::hours(1)});
      return table;
    }
  };
  Slow(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("slow", deployment, options), by_(options.by) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (message ? strikes(view, *message->body) : strikes_other(view)) {
      out.spend(by_);
      message ? inject(out, "slowed", message->body->type->name, message->from) : inject(out, "slowed");
    }
    forward(view, input, out);
  }

 private:
  const Duration by_;
};

const bool registered = BehaviourCatalog::add<Slow>(
    {.name = "slow",
     .family = "any",
     .summary = "takes longer to process each input",
     .benign = true,
     .about = "Each affected input takes `by` longer: its effects happen that much later, and inputs that arrive "
              "meanwhile wait. This models stragglers, which a quorum protocol should not wait for. With a small "
              "`probability` and a large `by` it models garbage-collection pauses. With `kinds` only those messages "
              "are slow; otherwise timers and requests are too. Computations keep their speed; to slow "
              "those down, give the group a `host_speed`.",
     .example = "- { behaviour: slow, agents: \"replica[3]\", by: 5ms, from: 1s, until: 4s }",
     .traits = {.fault = {.kind = BenignFault::slowness}, .idle_when_silent = true}});
const bool kSlowDeclared = declare_fault_options(BehaviourKind::kName, "slow", {.off_if = "by is 0s"});

}  // namespace
}  // namespace conclave
