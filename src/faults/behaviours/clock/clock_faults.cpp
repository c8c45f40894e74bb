// The clock faults. The agent's clock layer (host/clock_layer.hpp) applies them, so that a clock does not depend on the
// order of the faults. These behaviours only record in the trace when a fault begins and ends.

#include <fmt/format.h>

#include <string>
#include <utility>

#include "core/behaviour.hpp"
#include "core/host/clock_options.hpp"

namespace conclave {
namespace {

class ClockFault : public Behaviour {
 protected:
  ClockFault(std::string_view name, const Deployment& deployment, TimeWindow during, std::string begins,
             std::string ends)
      : Behaviour(name, deployment, during), begins_(std::move(begins)), ends_(std::move(ends)) {}

  static void check_window(const ClockFreezeOptions& options, const Deployment& deployment, const Value& written,
                           Diagnostics& diagnostics) {
    check_may_have_clock(deployment.group.protocol, written.at, diagnostics);
    if (options.until && options.lasts)
      diagnostics.error(written.at, "this fault has both `until` and `lasts`", "expected at most one of them");
  }

  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (record(view, out) || std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input))
      await_next_change(view, out);
    forward(view, input, out);
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override {
    record(view, out);
    await_next_change(view, out);
  }

 private:
  /// Returns true if the fault has begun or ended since the last call.
  bool record(const View& view, Outbox& out) {
    if (acts(view) == active_) return false;
    active_ = !active_;
    inject(out, active_ ? begins_ : ends_);
    return true;
  }

  void await_next_change(const View& view, Outbox& out) {
    const Time next = view.now < window().from ? window().from : window().until;
    if (view.now < next && next != kNever) out.set_timer(timer(0), next - view.now);
  }

  const std::string begins_;
  const std::string ends_;
  bool active_ = false;
};

class ClockDrift final : public ClockFault {
 public:
  using Options = ClockDriftOptions;
  ClockDrift(const Options& options, const Deployment& deployment)
      : ClockFault("clock_drift", deployment, options.window(),
                   fmt::format("clock runs at {} times its rate", text(options.rate)), "clock rate restored") {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_window(options, deployment, written, diagnostics);
  }
};

class ClockFreeze final : public ClockFault {
 public:
  using Options = ClockFreezeOptions;
  ClockFreeze(const Options& options, const Deployment& deployment)
      : ClockFault("clock_freeze", deployment, options.window(), "clock frozen", "clock resumed") {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_window(options, deployment, written, diagnostics);
  }
};

class ClockStep final : public ClockFault {
 public:
  using Options = ClockStepOptions;
  ClockStep(const Options& options, const Deployment& deployment)
      : ClockFault("clock_step", deployment, options.window(),
                   fmt::format("wall clock set {} by {}", options.by.value < Duration::zero() ? "back" : "forward",
                               text(std::chrono::abs(options.by.value))),
                   "wall clock step undone") {}
  static void check(const Options&, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
    check_may_have_clock(deployment.group.protocol, written.at, diagnostics);
  }
};

class FixedClockError final : public ClockFault {
 public:
  using Options = ClockErrorOptions;
  FixedClockError(const Options& options, const Deployment& deployment)
      : ClockFault("clock_error", deployment, options.window(),
                   fmt::format("clock runs at {} times true time, with an offset of {}", text(options.speed),
                               ParamType<SignedDuration>::write(options.offset).text),
                   "") {}
  static void check(const Options&, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
    check_may_have_clock(deployment.group.protocol, written.at, diagnostics);
  }
};

const bool registered =
    BehaviourCatalog::add<FixedClockError>(
        {.name = "clock_error",
         .family = "any",
         .summary = "gives the agent's clocks a chosen drift and offset instead of sampled ones",
         .benign = true,
         .about = "For the whole run, the agent's clocks run at `speed`, and its wall clock starts `offset` ahead. "
                  "These replace the errors that it would sample from its group's `clock`, so they hold for every "
                  "seed. `conclave explore` uses this to put clocks at their declared bounds.",
         .example = "- { behaviour: clock_error, agents: \"replica[0]\", speed: 0.9995, offset: -200ms }",
         .traits = {.fault = {.kind = BenignFault::clock, .sets_clock_error = true}, .idle_when_silent = true}}) &&
    BehaviourCatalog::add<ClockDrift>(
        {.name = "clock_drift",
         .family = "any",
         .summary = "makes the agent's clocks run fast or slow",
         .benign = true,
         .about = "The agent's monotonic clock and wall clock run at `rate` times their speed. Its timers follow, "
                  "also those that are pending. Afterwards the clocks keep the time that they gained or lost. The "
                  "agent stays honest, so every check applies to it. A slow clock makes a lease last too long for its "
                  "holder, and a fast clock makes timeouts expire early.",
         .example = "- { behaviour: clock_drift, agents: \"replica[0]\", rate: 0.5, from: 1s, until: 5s }",
         .traits = {.fault = {.kind = BenignFault::clock, .factors = "rate"}, .idle_when_silent = true}}) &&
    BehaviourCatalog::add<ClockFreeze>(
        {.name = "clock_freeze",
         .family = "any",
         .summary = "stops the agent's clocks while it keeps processing messages",
         .benign = true,
         .about = "The agent's monotonic clock and wall clock stop, so its timers do not expire. It still processes "
                  "messages and requests. Afterwards the clocks continue from where they stopped. The agent stays "
                  "honest, so every check applies to it. Together with `pause` this models a suspended machine, "
                  "which does not notice how long it was away.",
         .example = "- { behaviour: clock_freeze, agents: \"replica[0]\", from: 1s, until: 3s }",
         .traits = {.fault = {.kind = BenignFault::clock, .stops_clock = true}, .idle_when_silent = true}}) &&
    BehaviourCatalog::add<ClockStep>(
        {.name = "clock_step",
         .family = "any",
         .summary = "sets the agent's wall clock forward or back",
         .benign = true,
         .about = "The agent's wall clock jumps by `by`, as when an operator or NTP sets it. The monotonic clock and "
                  "timers are not affected. The agent stays honest, so every check applies to it. This exposes code "
                  "that orders events by timestamp, or that measures intervals on the wall clock.",
         .example = "- { behaviour: clock_step, agents: \"replica[0]\", at: 1s, by: -2s }",
         .traits = {
             .applies_if = "stack reads wall_clock", .fault = {.kind = BenignFault::clock}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
