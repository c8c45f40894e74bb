// Churn: an agent alternates between being up and being down, for random periods. Each departure is a crash and each
// return a restart, with the same events as `crash_recover`.
//
// The times depend only on the seed and the agent, so that different protocols can be compared under the same churn.

#include <set>
#include <utility>

#include "core/behaviour.hpp"
#include "core/random_duration.hpp"

namespace conclave {
namespace {

enum class StateAfterChurn : std::uint8_t { kept, lost };

}  // namespace

template <>
struct Choices<StateAfterChurn> {
  static constexpr std::pair<StateAfterChurn, std::string_view> kNames[] = {{StateAfterChurn::kept, "kept"},
                                                                            {StateAfterChurn::lost, "lost"}};
};

namespace {

class Churn final : public Behaviour {
 public:
  struct Options : WindowOptions {
    RandomDuration up;
    RandomDuration down;
    StateAfterChurn state = StateAfterChurn::kept;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("up", &Options::up, "length of a session; a plain duration is the mean of an exponential")
              .require("down", &Options::down, "time between two sessions, written like `up`")
              .add("state", &Options::state, "whether the agent returns with all of its state or with none")
              .add("from", &Options::from, "when the first session begins; the agent is up before")
              .add("until", &Options::until, "when churn ends and all agents return; never if not given");
      return table;
    }
  };

  Churn(const Options& options, const Deployment& deployment)
      : Behaviour("churn", deployment, options.window()),
        up_(options.up),
        down_(options.down),
        periods_(Stream(deployment.seed, "churn periods")
                     .child(deployment.roster.random_key(deployment.self))
                     .child(static_cast<std::uint64_t>(options.from.count()))),
        change_at_(options.from),
        keeps_state_(options.state == StateAfterChurn::kept) {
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

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const bool boots = std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input);
    if (boots) timers_.clear(), work_.clear(), lost_work_.clear();  // a host outage has ended them
    const bool changed = follow_schedule(view, out);
    if (boots && !changed) set_alarm(view, out);
    if (const auto* work = std::get_if<WorkFinished>(&input)) {
      if (erase_one(lost_work_, work->key)) return;
      erase_one(work_, work->key);
    }
    const auto* fired = std::get_if<TimerFired>(&input);
    // After a change, the protocol has just been restarted, and the timer belongs to its previous session.
    if (is_down() || (changed && (boots || fired))) return;
    if (fired) timers_.erase(fired->key);
    started_ = true;
    forward(view, input, out);
  }

  void on_effect(const View&, const Effect& wanted, Outbox& out) override {
    if (change_at_ != kNever) {
      std::visit(Overload{[&](const SetTimer& set) { timers_.insert(set.key); },
                          [&](const CancelTimer& cancel) { timers_.erase(cancel.key); },
                          [&](const Compute& compute) { work_.insert(compute.key); },
                          [&](const Transfer& transfer) { work_.insert(transfer.key); }, [](const auto&) {}},
                 wanted);
    }
    out.put(wanted);
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override { follow_schedule(view, out); }

 private:
  /// A later session may use the key of work that is still running.
  static bool erase_one(std::multiset<WorkKey>& keys, WorkKey key) {
    const auto found = keys.find(key);
    if (found == keys.end()) return false;
    keys.erase(found);
    return true;
  }

  bool is_down() const { return period_ % 2 == 1; }

  /// Samples the end of the current period, which began at `change_at_`.
  void plan_period() {
    const Time end = change_at_ + (is_down() ? down_ : up_).sample(periods_.child(period_));
    const Time until = window().until;
    change_at_ = end < until ? end : is_down() ? until : kNever;
  }

  void set_alarm(const View& view, Outbox& out) {
    if (change_at_ != kNever) out.set_timer(timer(0), change_at_ - view.now);
  }

  /// Departs or returns if it is time to, and then returns true. An agent that was busy or whose host was off may have
  /// missed several periods, which count as one departure.
  bool follow_schedule(const View& view, Outbox& out) {
    if (view.now < change_at_) return false;
    if (!is_down()) depart(out);
    while (view.now >= change_at_) {
      period_++;
      plan_period();
    }
    set_alarm(view, out);
    if (!is_down()) rejoin(view, out);
    return true;
  }

  void depart(Outbox& out) {
    inject(out, "crashed");
    for (const TimerKey key : timers_) out.cancel_timer(key);
    timers_.clear();
    lost_work_.merge(work_);
  }

  void rejoin(const View& view, Outbox& out) {
    inject(out, keeps_state_ ? "recovered, state kept" : "recovered, state lost");
    if (!keeps_state_) replace_inner(another_inner());
    const bool resumes = std::exchange(started_, true) && keeps_state_;
    forward(view, resumes ? Input(Restarted{}) : Input(Start{}), out);
  }

  const RandomDuration up_;
  const RandomDuration down_;
  const Stream periods_;
  std::uint64_t period_ = 0;  ///< the agent is up in even periods
  Time change_at_;            ///< the end of the current period
  const bool keeps_state_;
  bool started_ = false;
  std::set<TimerKey> timers_;         ///< pending timers of the inner protocol
  std::multiset<WorkKey> work_;       ///< its pending computations and transfers
  std::multiset<WorkKey> lost_work_;  ///< pending work of earlier sessions, whose end is not reported
};

const bool registered = BehaviourCatalog::add<Churn>(
    {.name = "churn",
     .family = "any",
     .summary = "leaves and rejoins repeatedly, after random periods",
     .benign = true,
     .about = "Each agent independently alternates between sessions of length `up` and absences of length `down`. A "
              "departure is a crash without notice: pending timers and work are lost, as are the messages and requests "
              "that arrive during the absence. With `state: kept` the protocol gets Restarted when the agent returns. "
              "With `state: lost` a new instance gets Start. The agent keeps its name and its overlay neighbours.",
     .example = "- { behaviour: churn, agents: \"replica[3]\", up: 2s, down: 500ms, until: 8s }"});

}  // namespace
}  // namespace conclave
