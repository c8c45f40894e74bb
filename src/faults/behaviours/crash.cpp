// Crash: the crash-stop fault. The agent is as good as any until `at`. Then it loses the step that it is in, and takes
// up nothing more.
//
// With `when` it crashes as it is about to say something of that moment of the protocol, which is not said any more.
// With `after` it finishes that step first.

#include "faults/behaviours/queued_messages.hpp"
#include "host/stop.hpp"

namespace conclave {
namespace {

class Crash final : public Stop {
 public:
  struct Options {
    std::optional<Duration> at;
    std::optional<Moment> when;
    std::optional<AfterStep> after;
    std::optional<QueuedMessages> queued;
    /// Where it hangs on the protocol, it can be at any time.
    TimeWindow window() const { return {at ? Time(*at) : when || after ? kStartOfRun : kNever, kNever}; }
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("at", &Options::at, "when the agent crashes")
              .add("when", &Options::when, "instead of `at`: crash before sending a message of this protocol step")
              .add("after", &Options::after,
                   "instead of `at`: crash after the step that sends this message or emits this event")
              .add("queued", &Options::queued, kQueuedMeaning);
      return table;
    }
  };
  Crash(const Options& options, const Deployment&)
      : Stop({.name = "crash",
              .loses_unsent = loses_queue(options.queued, false),
              .spares_last_step = spares_step(options.queued, follows_step(options.after)),
              .period = {options.at ? Time(*options.at) : kNever, kNever},
              .when = options.when,
              .after = options.after}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.at.has_value() + options.when.has_value() + options.after.has_value() != 1)
      diagnostics.error(written.at, "`crash` needs exactly one of `at`, `when` and `after`",
                        "expected a time, such as `at: 2s`, or a protocol step, such as `when: { view: 2 }`");
  }
};

const bool registered = BehaviourCatalog::add<Crash>(
    {.name = "crash",
     .family = "any",
     .summary = "stops permanently at a given time or protocol step",
     .silences = true,
     .benign = true,
     .about = "The crash-stop fault: the agent is honest until `at`, and then loses its step in progress and"
              " ignores all inputs. With"
              " `when` it stops just before it would send a message of that protocol step. Crash-tolerant protocols"
              " tolerate a minority of these. With `agents: GROUP[leader]` and `at`, the agent that leads at that "
              "time crashes. With `until` or `lasts` it is a `crash_recover`. To stop a whole host and lose the "
              "messages in flight to it, use `outages`.",
     .example = "- { behaviour: crash, agents: \"replica[3]\", at: 2s }",
     .traits = {.fault = {.kind = BenignFault::stop}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
