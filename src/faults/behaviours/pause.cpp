// Pause: the agent stops for a while, like a suspended process or a machine that swaps. Its inputs wait, and are
// handled in order when it resumes. Nothing is lost, but any assumption about time may be violated.

#include "host/stop.hpp"

namespace conclave {
namespace {

class Pause final : public Stop {
 public:
  struct Options {
    Duration from{};
    Duration until{};
    TimeWindow window() const { return {Time(from), Time(until)}; }
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .require("from", &Options::from, "when the agent stops")
                                    .require("until", &Options::until, "when the agent resumes");
      return table;
    }
  };
  Pause(const Options& options, const Deployment&)
      : Stop({.name = "pause", .kind = StopPlan::Kind::pause, .period = options.window()}) {}
};

const bool registered = BehaviourCatalog::add<Pause>(
    {.name = "pause",
     .family = "any",
     .summary = "stops for a while, then works through the inputs that arrived meanwhile",
     .benign = true,
     .about =
         "From `from` until `until` the agent processes nothing; its step, computations, messages and timers wait. "
         "Afterwards it processes "
         "the inputs in order, each at its usual cost in `handling` and signatures, and new inputs queue behind them. "
         "This models a stopped process, a long garbage collection or a machine that swaps. While it lasts, other "
         "agents cannot tell it from a crash, except that its host accepts connections and acknowledges streams.",
     .example = "- { behaviour: pause, agents: \"replica[0]\", from: 2s, until: 5s }",
     .traits = {.fault = {.kind = BenignFault::pause}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
