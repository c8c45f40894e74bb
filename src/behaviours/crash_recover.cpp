// Crash and recover: down from `at` until `until`, then back. Messages that come while it is down are lost, and so are
// the timers and the work that were pending.
//
// With `when` it crashes as it is about to say something of that moment of the protocol, which is not said any more,
// and is down for as long as `lasts` says. What it has done by then it has done: that stands in the trace.
//
//   state: kept   what it knew was on disk: the same instance gets Restarted
//   state: lost   what it knew was in memory: a fresh instance gets Start. It forgets what it has voted for, so it may
//                 vote otherwise: amnesia, which protocols have to count among the Byzantine faults.

#include <set>

#include "core/behaviour.hpp"

namespace conclave {
namespace {

enum class StateAfterCrash { kept, lost };

}  // namespace

template <>
struct Choices<StateAfterCrash> {
  static constexpr std::pair<StateAfterCrash, std::string_view> kNames[] = {{StateAfterCrash::kept, "kept"},
                                                                            {StateAfterCrash::lost, "lost"}};
};

namespace {

class CrashRecover final : public Behaviour {
 public:
  struct Options {
    std::optional<Duration> at;
    std::optional<Duration> until;
    std::optional<Moment> when;
    std::optional<Duration> lasts;
    StateAfterCrash state = StateAfterCrash::kept;
    /// Where it hangs on the protocol, it can be at any time.
    TimeWindow window() const {
      if (!at) return {when ? kStartOfRun : kNever, kNever};
      return {Time(*at), until ? Time(*until) : Time(*at + lasts.value_or(Duration::zero()))};
    }
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("at", &Options::at, "when the agent crashes")
              .add("until", &Options::until, "when the agent restarts")
              .add("when", &Options::when, "instead of `at`: crash before sending a message of this protocol step")
              .add("lasts", &Options::lasts, "instead of `until`: how long the agent is down")
              .add("state", &Options::state, "whether the agent restarts with all of its state or with none");
      return table;
    }
  };
  CrashRecover(const Options& options, const Deployment& deployment)
      : Behaviour("crash_recover", deployment, {{}, {}, Probability::of(1), options.when}),
        state_(options.state),
        tied_(options.when),
        lasts_(options.lasts.value_or(Duration::zero())),
        down_from_(options.at ? Time(*options.at) : kNever),
        down_until_(options.until ? Time(*options.until)
                    : options.at  ? down_from_ + lasts_
                                  : kNever) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.at.has_value() == options.when.has_value())
      diagnostics.error(written.at, "`crash_recover` does not say when it crashes",
                        "expected either `at: 2s` or a moment of the protocol, such as `when: { view: 2 }`");
    if (options.until.has_value() == options.lasts.has_value() || (options.when && options.until))
      diagnostics.error(written.at, "`crash_recover` does not say when it is back",
                        options.when ? "expected how long it is down, such as `lasts: 1s`"
                                     : "expected either `until: 3s` or how long it is down, such as `lasts: 1s`");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const bool restarted = std::holds_alternative<Restarted>(input);
    if (restarted) timers_.clear(), work_.clear(), lost_work_.clear();  // they went with the host
    if (restarted || std::holds_alternative<Start>(input)) set_alarms(view, out);
    const Phase before = phase_;
    keep_up(view, out);
    if (phase_ == Phase::down) {
      if (const auto* work = std::get_if<WorkFinished>(&input)) lost_work_.erase(work->key);
      return;
    }
    // What just came back has been told so, and a timer of before is nothing to it.
    const bool stale = restarted || std::holds_alternative<Start>(input) || std::holds_alternative<TimerFired>(input);
    if (phase_ != before && stale) return;
    if (const auto* fired = std::get_if<TimerFired>(&input)) timers_.erase(fired->key);
    if (const auto* work = std::get_if<WorkFinished>(&input)) {
      if (lost_work_.erase(work->key) > 0) return;
      work_.erase(work->key);
    }
    started_ = true;
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = tied_ && phase_ == Phase::up ? outgoing(view, wanted) : std::nullopt;
    if (message && strikes(view, *message->body)) {
      down_until_ = view.now + lasts_;
      out.set_timer(timer(kReturn), lasts_);
      crash(out);
    }
    if (phase_ == Phase::down) return std::holds_alternative<Emit>(wanted) ? out.put(wanted) : void();
    std::visit(Overload{[&](const SetTimer& timer) { timers_.insert(timer.key); },
                        [&](const CancelTimer& timer) { timers_.erase(timer.key); },
                        [&](const Compute& compute) { work_.insert(compute.key); },
                        [&](const Transfer& transfer) { work_.insert(transfer.key); }, [](const auto&) {}},
               wanted);
    out.put(wanted);
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override { keep_up(view, out); }

 private:
  enum class Phase { up, down, back };
  enum Alarm : std::uint32_t { kCrash, kReturn };

  void set_alarms(const View& view, Outbox& out) {
    if (view.now < down_from_ && !tied_) out.set_timer(timer(kCrash), down_from_ - view.now);
    if (view.now < down_until_ && down_until_ != kNever) out.set_timer(timer(kReturn), down_until_ - view.now);
  }

  void keep_up(const View& view, Outbox& out) {
    if (phase_ == Phase::up && view.now >= down_from_) crash(out);
    if (phase_ == Phase::down && view.now >= down_until_) come_back(view, out);
  }

  void crash(Outbox& out) {
    phase_ = Phase::down;
    inject(out, "crashed");
    for (const TimerKey key : timers_) out.cancel_timer(key);
    timers_.clear();
    lost_work_.merge(work_);
    work_.clear();
  }

  void come_back(const View& view, Outbox& out) {
    phase_ = Phase::back;
    const bool keeps = state_ == StateAfterCrash::kept;
    inject(out, keeps ? "recovered, state kept" : "recovered, state lost");
    if (!keeps) replace_inner(another_inner());
    keeps&& started_ ? forward(view, Restarted{}, out) : forward(view, Start{}, out);
    started_ = true;
  }

  const StateAfterCrash state_;
  const bool tied_;  ///< to a moment of the protocol
  const Duration lasts_;
  const Time down_from_;  ///< kNever where it is tied to a moment
  Time down_until_;       ///< likewise, until that has come
  Phase phase_ = Phase::up;
  bool started_ = false;
  std::set<TimerKey> timers_;    ///< that what is inside has pending
  std::set<WorkKey> work_;       ///< likewise
  std::set<WorkKey> lost_work_;  ///< that was pending when it crashed: its end is not heard
};

const bool registered = BehaviourCatalog::add<CrashRecover>(
    {.name = "crash_recover",
     .family = "any",
     .summary = "crashes and restarts later, with or without its state",
     .silences = true,
     .benign = true,
     .about = "The agent is down from `at` until `until`, or from a protocol step for the time in `lasts`. Messages"
              " that arrive meanwhile are lost, as are pending timers and work. With `state: kept` the protocol "
              "continues from its state, as if read from disk, and gets Restarted. With `state: lost` a new "
              "instance gets Start: it has forgotten its votes and may vote differently. This tests recovery, state"
              " transfer, and which state a protocol must persist before it sends.",
     .example = "- { behaviour: crash_recover, agents: \"replica[3]\", at: 1s, until: 3s, state: lost }"});

}  // namespace
}  // namespace conclave
