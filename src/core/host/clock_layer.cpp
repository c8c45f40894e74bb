// The layer translates the View into local time, and the durations of timers into true time. The clock is known in
// advance, so one translation holds even if the rate changes while the timer is pending.
//
// The exception is a fault of whoever leads at some time. Until the leader is chosen, the layer assumes the faster of
// the two possible clocks. It keeps the local deadlines, and sets a timer again if it fires early.
#include "core/host/clock_layer.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/clock.hpp"

namespace conclave {

namespace {

class ClockLayer final : public Layer {
 public:
  /// Timers of layers below `first_depth` are in true time already.
  ClockLayer(std::shared_ptr<const ClockPlan> plan, std::uint32_t first_depth)
      : plan_(std::move(plan)), first_depth_(first_depth), clock_(plan_->error, {}) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (view.now >= undecided_from_) decide(view);

    const ClockView clocks{clock_, view};
    View local = view;
    local.now = clock_.monotonic(view.now);
    local.sent_until = clock_.monotonic(view.sent_until);
    local.clock = &clocks;

    const auto* fired = std::get_if<TimerFired>(&input);
    if (const auto early = fired ? provisional_.find(fired->key) : provisional_.end(); early != provisional_.end()) {
      if (early->second > local.now) return arm(local, {fired->key, early->second - local.now}, out);
      provisional_.erase(early);
    }
    forward(local, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* set = std::get_if<SetTimer>(&wanted);
    if (set && (set->key.layer & kLayersMax) >= first_depth_) return arm(view, *set, out);
    if (const auto* cancel = std::get_if<CancelTimer>(&wanted)) provisional_.erase(cancel->key);
    out.put(wanted);
  }

 private:
  void decide(const View& view) {
    std::vector<ClockChange> changes;
    undecided_from_ = kNever;
    for (const auto& [change, gate] : plan_->faults) {
      const bool undecided = gate && view.now < change.window.from;
      if (undecided) undecided_from_ = std::min(undecided_from_, change.window.from);
      if (undecided ? change.rate.millionths >= Factor::kOne : !gate || !gate->bypasses(view))
        changes.push_back(change);
    }
    clock_ = AgentClock(plan_->error, changes);
  }

  /// When a wait that begins at this true time ends.
  Time end_of(Duration wait, Time from) const {
    return clock_.reaches(clock_.monotonic(from) + std::clamp(wait, Duration::zero(), kLongestDuration), from);
  }

  void arm(const View& local, const SetTimer& wanted, Outbox& out) {
    const View& view = local.clock->true_view;
    const Time sent = std::max(view.now, view.sent_until);
    const Time due = end_of(wanted.after, view.now);
    const Time due_after_sent = wanted.after_sent ? end_of(*wanted.after_sent, sent) : due;

    provisional_.erase(wanted.key);
    if (due == kNever || due_after_sent == kNever) return out.cancel_timer(wanted.key);
    if (due > undecided_from_) provisional_[wanted.key] = local.now + std::min(wanted.after, kLongestDuration);
    out.put(
        SetTimer{wanted.key, due - view.now, wanted.after_sent ? std::optional(due_after_sent - sent) : std::nullopt});
  }

  const std::shared_ptr<const ClockPlan> plan_;
  const std::uint32_t first_depth_;
  AgentClock clock_;
  Time undecided_from_ = kStartOfRun;     ///< `clock_` is exact up to this true time
  std::map<TimerKey, Time> provisional_;  ///< local deadlines of the timers that may fire early
};

/// Restores true time for a behaviour that lies inside honest layers.
class TrueTimeLayer final : public Layer {
 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    View restored = view;
    restored.now = view.clock->true_view.now;
    restored.sent_until = view.clock->true_view.sent_until;
    restored.clock = nullptr;
    forward(restored, input, out);
  }
};

}  // namespace

StackPlan with_clock(const StackPlan& plan, ClockPlan clock) {
  const auto shared = std::make_shared<const ClockPlan>(std::move(clock));
  StackPlan clocked = plan;
  clocked.layers.clear();
  std::uint32_t first_depth = 0;
  const auto add_clock = [&] {
    clocked.layers.emplace_back(
        [shared, first_depth](const Deployment&) { return std::make_unique<ClockLayer>(shared, first_depth); });
  };

  bool local = true;  // whether the element that was added last runs on the clock
  for (const auto& layer : plan.layers) {
    const bool honest = layer.target<HonestLayer>() != nullptr;
    if (local && !honest) add_clock();
    if (!local && honest) {
      clocked.layers.emplace_back([](const Deployment&) { return std::make_unique<TrueTimeLayer>(); });
      first_depth = static_cast<std::uint32_t>(clocked.layers.size()) + 1;
    }
    clocked.layers.push_back(layer);
    local = honest;
  }
  if (local) add_clock();
  return clocked;
}

}  // namespace conclave
