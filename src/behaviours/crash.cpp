// Crash: the crash-stop fault. The agent is as good as any until `at`; what it takes up from then on has no effect at
// all, its own timers included. The step that it is in at that moment is still finished.
//
// With `when` it crashes as it is about to say something of that moment of the protocol, which is not said any more.
// With `after` it finishes that step first.

#include "behaviours/queued_messages.hpp"
#include "core/behaviour.hpp"

namespace conclave {
namespace {

class Crash final : public Behaviour {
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
  Crash(const Options& options, const Deployment& deployment)
      : Behaviour("crash", deployment, {{}, {}, Probability::of(1), options.when}),
        tied_(options.when),
        queued_(options.queued),
        trigger_(options.after),
        at_(options.at) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.at.has_value() + options.when.has_value() + options.after.has_value() != 1)
      diagnostics.error(written.at, "`crash` needs exactly one of `at`, `when` and `after`",
                        "expected a time, such as `at: 2s`, or a protocol step, such as `when: { view: 2 }`");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (crashed_ || (at_ && view.now >= Time(*at_))) return crash(out);
    if (at_ && (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)))
      out.set_timer(timer(0), Time(*at_) - view.now);
    forward(view, input, out);
  }
  void on_timer(const View&, TimerKey, Outbox& out) override { crash(out); }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const std::optional<Duration> wait = trigger_.fires(wanted)) {
      at_ = view.now + *wait - kStartOfRun;
      out.set_timer(timer(0), *wait);
    }
    const std::optional<Outgoing> message = !tied_ || crashed_ ? std::nullopt : outgoing(view, wanted);
    if (message && strikes(view, *message->body)) crash(out);
    if (!crashed_ || std::holds_alternative<Emit>(wanted)) out.put(wanted);  // what it has done, it has done
  }

 private:
  void crash(Outbox& out) {
    if (std::exchange(crashed_, true)) return;
    apply_to_queue(queued_, out);
    inject(out, "crashed");
  }

  const bool tied_;  ///< by `when`
  const std::optional<QueuedMessages> queued_;
  StepTrigger trigger_;
  std::optional<Duration> at_;
  bool crashed_ = false;
};

const bool registered = BehaviourCatalog::add<Crash>(
    {.name = "crash",
     .family = "any",
     .summary = "stops permanently at a given time or protocol step",
     .silences = true,
     .benign = true,
     .about = "The crash-stop fault: the agent is honest until `at`, and then ignores all messages and timers. With"
              " `when` it stops just before it would send a message of that protocol step. Crash-tolerant protocols"
              " tolerate a minority of these. With `agents: GROUP[leader]` and `at`, the agent that leads at that "
              "time crashes. With `until` or `lasts` it is a `crash_recover`. To stop a whole host and lose the "
              "messages in flight to it, use `outages`.",
     .example = "- { behaviour: crash, agents: \"replica[3]\", at: 2s }",
     .traits = {.fault = {.kind = BenignFault::stop, .queue_option = "queued"}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
