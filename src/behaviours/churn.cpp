// Churn: an agent alternates between being up and being down, for random periods. Each departure is a crash and each
// return a restart, with the same events as `crash_recover`.
//
// The times depend only on the seed and the agent, so that different protocols can be compared under the same churn.

#include <algorithm>
#include <string>
#include <utility>

#include "behaviours/restarting.hpp"
#include "core/random_duration.hpp"

namespace conclave {
namespace {

class Churn final : public Restarting {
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
      : Restarting("churn", deployment, {options, {}}, options.state, options.queued),
        up_(options.up),
        down_(options.down),
        periods_(Stream(deployment.seed, "churn periods")
                     .child(deployment.roster.random_key(deployment.self))
                     .child(static_cast<std::uint64_t>(options.from.count()))),
        change_at_(options.from) {
    plan_period();
  }

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    constexpr Duration kShortestMean = std::chrono::milliseconds(1);
    for (const auto& [key, period] : {std::pair{"up", options.up.keys()}, std::pair{"down", options.down.keys()}}) {
      const Duration mean = std::min(period.mean, period.cap.value_or(period.mean));
      if (mean > Duration::zero() && mean < kShortestMean)
        diagnostics.error(written.find(key)->at, "`" + std::string(key) + "` is too short: " + text(mean),
                          "expected 1ms or more");
    }
  }

 private:
  /// An agent that was busy or whose host was off may have missed several periods, which count as one departure.
  void follow_schedule(const View& view, bool boots, Outbox& out) override {
    const bool due = view.now >= change_at_;
    if (!due && !boots) return;
    if (!is_down() && (due || is_absence())) stop_process(view, out);
    skip_past(view.now);
    if (change_at_ != kNever) out.set_timer(timer(0), change_at_ - view.now);
    if (is_down() && !is_absence()) start_process(view, out);
  }

  void skip_past(Time now) override {
    while (now >= change_at_) {
      period_++;
      plan_period();
    }
  }

  bool is_absence() const { return period_ % 2 == 1; }

  /// Samples the end of the current period, which began at `change_at_`.
  void plan_period() {
    const Time end = change_at_ + (is_absence() ? down_ : up_).sample(periods_.child(period_));
    const Time until = window().until;
    change_at_ = end < until ? end : is_absence() ? until : kNever;
  }

  const RandomDuration up_;
  const RandomDuration down_;
  const Stream periods_;
  std::uint64_t period_ = 0;  ///< the agent is up in even periods
  Time change_at_;            ///< the end of the current period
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
