// Crash and recover: down from `at` until `until`, then back. Messages that come while it is down are lost, and so are
// the inputs that waited, the step in progress, the timers and the work that were pending.
//
// With `when` it crashes as it is about to say something of that moment of the protocol, which is not said any more,
// and is down for as long as `lasts` says. What it has done by then it has done: that stands in the trace. With `after`
// it finishes that step first.
//
// With `state: lost` it forgets what it has voted for, so it may vote otherwise: amnesia, which protocols have to count
// among the Byzantine faults.

#include "faults/behaviours/queued_messages.hpp"
#include "host/stop.hpp"

namespace conclave {
namespace {

class CrashRecover final : public Stop {
 public:
  struct Options {
    std::optional<Duration> at;
    std::optional<Duration> until;
    std::optional<Moment> when;
    std::optional<AfterStep> after;
    std::optional<Duration> lasts;
    RestartState state = RestartState::kept;
    std::optional<QueuedMessages> queued;
    /// Where it hangs on the protocol, it can be at any time.
    TimeWindow window() const {
      if (!at) return {when || after ? kStartOfRun : kNever, kNever};
      return {Time(*at), until ? Time(*until) : Time(*at + lasts.value_or(Duration::zero()))};
    }
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("at", &Options::at, "when the agent crashes")
              .add("until", &Options::until, "when the agent restarts")
              .add("when", &Options::when, "instead of `at`: crash before sending a message of this protocol step")
              .add("after", &Options::after,
                   "instead of `at`: crash after the step that sends this message or emits this event")
              .add("lasts", &Options::lasts, "instead of `until`: how long the agent is down")
              .add("state", &Options::state,
                   "whether the agent restarts with all of its state, with none, or from its disk")
              .add("queued", &Options::queued, kQueuedMeaning);
      return table;
    }
  };
  CrashRecover(const Options& options, const Deployment&)
      : Stop({.name = "crash_recover",
              .kind = crash_kind(options.state),
              .state = options.state,
              .loses_unsent = loses_queue(options.queued, false),
              .spares_last_step = spares_step(options.queued, follows_step(options.after)),
              .period = options.at ? options.window() : TimeWindow{kNever, kNever},
              .when = options.when,
              .after = options.after,
              .lasts = options.lasts}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.at.has_value() + options.when.has_value() + options.after.has_value() != 1)
      diagnostics.error(written.at, "`crash_recover` needs exactly one of `at`, `when` and `after`",
                        "expected a time, such as `at: 2s`, or a protocol step, such as `when: { view: 2 }`");
    const bool triggered = options.when || options.after;
    if (triggered && (options.until || !options.lasts))
      diagnostics.error(written.at,
                        std::string("`crash_recover` with ") + (options.when ? "`when`" : "`after`") +
                            " needs `lasts`, and cannot have `until`",
                        "expected the length of the downtime, such as `lasts: 1s`");
    if (!triggered && options.until.has_value() == options.lasts.has_value())
      diagnostics.error(
          written.at, "`crash_recover` needs exactly one of `until` and `lasts`",
          "expected the restart time, such as `until: 3s`, or the length of the downtime, such as `lasts: 1s`");
  }
};

const bool registered = BehaviourCatalog::add<CrashRecover>(
    {.name = "crash_recover",
     .family = "any",
     .summary = "crashes and restarts later, with or without its state",
     .silences = true,
     .benign = true,
     .about = "The agent is down from `at` until `until`, or from a protocol step for the time in `lasts`. Messages"
              " that wait or arrive meanwhile are lost, as are the step in progress, pending timers and work. "
              "With `state: kept` the protocol "
              "continues from its state, as if read from disk, and gets Restarted. With `state: lost` a new "
              "instance gets Start: it has forgotten its votes and may vote differently. With `state: disk` it "
              "recovers from its `disk`, as after `power_failure`. This tests recovery, state"
              " transfer, and which state a protocol must persist before it sends.",
     .example = "- { behaviour: crash_recover, agents: \"replica[3]\", at: 1s, until: 3s, state: lost }",
     .traits = {.fault = {.kind = BenignFault::restart, .state_option = "state"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
