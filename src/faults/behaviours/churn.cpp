// Churn: an agent alternates between being up and being down, for random periods. Each departure is a crash and each
// return a restart, with the same events as `crash_recover`.
//
// The times depend only on the seed and the agent, so that different protocols can be compared under the same churn.
//
// With the distribution `fixed`, all agents leave at the same time.

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/faults/fault_options.hpp"
#include "core/options/random_duration.hpp"
#include "faults/behaviours/queued_messages.hpp"
#include "host/stop.hpp"

namespace conclave {
namespace {

/// A random duration whose mean may also be zero, which switches the churn off.
struct AbsenceLength {
  std::optional<RandomDuration> random;
};

}  // namespace

template <>
struct ParamType<AbsenceLength> {
  using Random = ParamType<RandomDuration>;
  static std::string name() { return Random::name(); }
  static std::string schema() { return Random::schema(); }
  static std::optional<AbsenceLength> read(Value value, Diagnostics& diagnostics) {
    Value* mean = value.is_map() ? value.find("mean") : &value;
    Diagnostics reported_below;
    const bool is_zero = mean && ParamType<Duration>::read(*mean, reported_below) == Duration::zero();
    if (is_zero) mean->text = "1s";  // The other keys must still be valid.

    const std::optional<RandomDuration> random = Random::read(value, diagnostics);
    if (!random) return std::nullopt;
    return is_zero ? AbsenceLength() : AbsenceLength{random};
  }
  static Value write(const AbsenceLength& length) {
    return length.random ? Random::write(*length.random) : ParamType<Duration>::write(Duration::zero());
  }
};

template <>
struct SectionOf<AbsenceLength> : SectionOf<RandomDuration> {};

namespace {

/// Samples the absences of one agent, one after the other.
struct Absences {
  RandomDuration up;
  RandomDuration down;
  Stream draws;
  Time returned;  ///< The end of the previous absence.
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
    AbsenceLength down;
    RestartState state = RestartState::kept;
    std::optional<QueuedMessages> queued;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("up", &Options::up, "length of a session; a plain duration is the mean of an exponential")
              .require("down", &Options::down, "time between two sessions, written like `up`; 0s switches churn off")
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
              .loses_unsent = loses_queue(options.queued, false),
              .next_period = Absences{options.up, options.down.random.value_or(RandomDuration()),
                                      Stream(deployment.seed, "churn periods")
                                          .child(deployment.roster.random_key(deployment.self))
                                          .child(static_cast<std::uint64_t>(options.from.count())),
                                      Time(options.from), options.window().until}}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    constexpr Duration kShortestMean = std::chrono::milliseconds(1);
    const DurationOptions down = options.down.random.value_or(RandomDuration()).keys();
    for (const auto& [key, period] : {std::pair{"up", options.up.keys()}, std::pair{"down", down}}) {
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
     .traits = {.fault = {.kind = BenignFault::restart, .state_option = "state", .factors = "shape"},
                .idle_when_silent = true}});
const bool kChurnDeclared =
    declare_fault_options(BehaviourKind::kName, "churn", {.intervals = "up", .off_if = "down is 0s"});

}  // namespace
}  // namespace conclave
