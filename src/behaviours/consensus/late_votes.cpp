// Late votes: votes at the edge of the timeout. A vote is held back until just before the first of its own timers would
// fire; honest replicas have timers like its own, so they go on at the last moment, or give up a moment too early and
// then hear the votes they waited for.

#include <algorithm>
#include <map>

#include "behaviours/put_off.hpp"
#include "core/behaviour.hpp"
#include "core/faults/delay_effects.hpp"

namespace conclave {
namespace {

class LateVotes final : public Behaviour {
 public:
  struct Options : WindowOptions {
    Duration margin = std::chrono::milliseconds(5);
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "margin", &Options::margin,
          "time before the timeout at which a vote is sent; choose the network delay or less");
      return table;
    }
  };
  LateVotes(const Options& options, const Deployment& deployment)
      : Behaviour("late_votes", deployment, options.window()), margin_(options.margin) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* fired = std::get_if<TimerFired>(&input)) deadlines_.erase(fired->key);
    if (std::holds_alternative<Restarted>(input)) {  // they went with the host
      deadlines_.clear();
      held_.clear();
    }
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* timer = std::get_if<SetTimer>(&wanted)) deadlines_[timer->key] = view.now + timer->after;
    if (const auto* timer = std::get_if<CancelTimer>(&wanted)) deadlines_.erase(timer->key);
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || message->body->meaning().role != MessageRole::vote) return out.put(wanted);
    const Duration patience = until_timeout(view) - margin_;
    if (patience <= Duration::zero()) return out.put(wanted);
    if (held_.full()) {
      inject(out, "not held back, too many are", *message);
      return out.put(wanted);
    }
    inject(out, kMessageHeldBack, *message);
    out.set_timer(timer(0, held_.add(wanted)), patience);
  }

  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  /// Until the first of the protocol's timers fires; zero when none is pending.
  Duration until_timeout(const View& view) const {
    const auto first = std::min_element(deadlines_.begin(), deadlines_.end(),
                                        [](const auto& a, const auto& b) { return a.second < b.second; });
    return first == deadlines_.end() ? Duration::zero() : first->second - view.now;
  }

  const Duration margin_;
  std::map<TimerKey, Time> deadlines_;  ///< of the protocol's pending timers
  PutOff<Effect> held_;
};

const bool registered = BehaviourCatalog::add<LateVotes>(
    {.name = "late_votes",
     .family = "consensus",
     .summary = "delays its votes until just before the timeout",
     .about = "It sends each vote `margin` before the earliest timer of its protocol would fire. This finds races "
              "between timeouts and quorums, and shows the cost of the f slowest replicas when their votes are needed.",
     .example = "- { behaviour: late_votes, agents: \"replica[3]\", margin: 2ms }",
     .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
