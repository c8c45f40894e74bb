// Silent: takes everything in and never says a word. What a crashed replica looks like from outside, but its timers run
// and its state goes on, so it costs the others exactly its votes.

#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

class Silent final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  Silent(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("silent", deployment, options.window()) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view)) return out.put(wanted);
    inject(out, "withheld", *message);
  }
};

const bool registered = BehaviourCatalog::add<Silent>(
    {.name = "silent",
     .family = "any",
     .summary = "receives everything, sends nothing",
     .silences = true,
     .about = "The protocol keeps running, receives all messages and decides with the others, but none of its "
              "messages is sent. This is the mildest Byzantine fault: the others lose exactly its votes and "
              "replies, and there is no evidence of it.",
     .example = "- { behaviour: silent, agents: \"replica[3]\", from: 1s, until: 4s }",
     .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
