// Churn: an agent alternates between being up and being down, for random periods. Each departure is a crash and each
// return a restart, with the same events as `crash_recover`.
//
// The times depend only on the seed and the agent, so that different protocols can be compared under the same churn.

#include <algorithm>
#include <string>
#include <utility>

#include "behaviours/queued_messages.hpp"
#include "core/options/random_duration.hpp"
#include "host/stop.hpp"

namespace conclave {
namespace {

/// Samples the absences of one agent, one after the other.
struct Absences {
  RandomDuration up;
  RandomDuration down;
  Stream draws;
  Time returned;  ///< the end of the previous absence
  Time until;
  std::uint64_t periods = 0;

  TimeWindow operator()() {
    const Time leaves = returned + up.sample(draws.child(periods++));
    if (leaves >= until) return {kNever, kNever};
    returned = std::min(leaves + down.sample(draws.child(periods++)), until);
    return {leaves, returned};
  }
};

class Churn final : public Stop {
 public:
  struct Options : WindowOptions {
    RandomDuration up;
    RandomDuration down;
    RestartState state = RestartState::kept;
    std::optional<QueuedMessages> queued;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("up", &Options::up, "length of a session; a plain duration is the mean of an exponential")
              .require("down", &Options::down, "time between two sessions, written like `up`")
              .add("state", &Options::state,
                   "whether the agent returns with all of its state, with none, or from its disk")
              .add("from", &Options::from, "when the first session begins; the agent is up before")
              .add("until", &Options::until, "when churn ends and all agents return; never if not given")
              .add("queued", &Options::queued, kQueuedMeaning);
      return table;
    }
  };

  Churn(const Options& options, const Deployment& deployment)
      : Stop({.name = "churn",
              .kind = crash_kind(options.state),
              .state = options.state,
              .loses_unsent = options.queued == QueuedMessages::lost,
              .next_period = Absences{options.up, options.down,
                                      Stream(deployment.seed, "churn periods")
                                          .child(deployment.roster.random_key(deployment.self))
                                          .child(static_cast<std::uint64_t>(options.from.count())),
                                      Time(options.from), options.window().until}}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    constexpr Duration kShortestMean = std::chrono::milliseconds(1);
    for (const auto& [key, period] : {std::pair{"up", options.up.keys()}, std::pair{"down", options.down.keys()}}) {
      const Duration mean = std::min(period.mean, period.cap.value_or(period.mean));
      if (mean > Duration::zero() && mean < kShortestMean)
        diagnostics.error(written.find(key)->at, "`" + std::string(key) + "` is too short: " + text(mean),
                          "expected 1ms or more");
    }
  }
};

const bool registered = BehaviourCatalog::add<Churn>(
    {.name = "churn",
     .family = "any",
     .summary = "leaves and rejoins repeatedly, after random periods",
     .benign = true,
     .about = "Each agent independently alternates between sessions of length `up` and absences of length `down`. A "
              "departure is a crash without notice: pending timers and work are lost, as are the messages and requests "
              "that arrive during the absence. With `state: kept` the protocol gets Restarted when the agent returns. "
              "With `state: lost` a new instance gets Start. With `state: disk` it recovers from its `disk`, as after "
              "`power_failure`. The agent keeps its name and its overlay neighbours.",
     .example = "- { behaviour: churn, agents: \"replica[3]\", up: 2s, down: 500ms, until: 8s }",
     .traits = {
         .fault = {.kind = BenignFault::restart, .state_option = "state", .factors = "shape", .queue_option = "queued"},
         .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
