// Late votes: votes at the edge of the timeout. A vote is held back until just before its own leader timeout would
// fire; honest replicas have timers like its own, so they go on at the last moment, or give up a moment too early and
// then hear the votes they waited for.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/behaviour.hpp"
#include "core/faults/delay_effects.hpp"
#include "faults/behaviours/consensus/attacked_roles.hpp"
#include "faults/behaviours/consensus/carried_statements.hpp"
#include "faults/behaviours/put_off.hpp"
#include "words/consensus/configured.hpp"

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
      : Behaviour("late_votes", deployment, options.window()),
        margin_(options.margin),
        timeout_(configured_option<Duration>(deployment.estimate, deployment.group,
                                             leader_timeout_option(deployment.estimate, deployment.group))
                     .value_or(Duration{})),
        retry_timer_(traits_of(ProtocolKind::kName, deployment.group.protocol).retry_timer) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* fired = std::get_if<TimerFired>(&input)) deadlines_.erase(fired->key);
    if (std::holds_alternative<Restarted>(input)) {  // they went with the host
      deadlines_.clear();
      held_.clear();
    }
    forward(view, input, out);

    // A protocol may start its timer after it has voted, so the votes wait for the end of the step.
    for (const Effect& vote : std::exchange(votes_of_step_, {})) hold(view, vote, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* timer = std::get_if<SetTimer>(&wanted)) {
      deadlines_.erase(timer->key);
      if (awaits_leader(*timer)) deadlines_[timer->key] = view.now + timer->after;
    }
    if (const auto* timer = std::get_if<CancelTimer>(&wanted)) deadlines_.erase(timer->key);

    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !has_own_vote(*message->body, view.self)) return out.put(wanted);
    votes_of_step_.push_back(wanted);
  }

  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  static bool has_own_vote(const Record& message, AgentId self) {
    const auto is_vote = [](const Record* record) { return record->meaning().role == MessageRole::vote; };
    return is_vote(&message) || std::ranges::any_of(carried_statements(message, self), is_vote);
  }

  /// A backoff or a random spread only lengthens the leader timeout, so a shorter timer has another purpose. So has a
  /// timer of a layer or of a disk.
  bool awaits_leader(const SetTimer& timer) const {
    const bool retransmits = !retry_timer_.option.empty() && timer.key.name == retry_timer_.name;
    return timer.after >= timeout_ && !retransmits && (timer.key.layer & ~kSecondTwin) == 0;
  }

  /// The time until the pending leader timeout fires, or else its whole length.
  Duration until_timeout(const View& view) const {
    const auto first = std::min_element(deadlines_.begin(), deadlines_.end(),
                                        [](const auto& a, const auto& b) { return a.second < b.second; });
    return first == deadlines_.end() ? timeout_ : first->second - view.now;
  }

  void hold(const View& view, const Effect& vote, Outbox& out) {
    const Duration patience = until_timeout(view) - margin_;
    if (patience <= Duration::zero()) return out.put(vote);

    const std::optional<Outgoing> message = outgoing(view, vote);
    if (held_.full()) {
      inject(out, "not held back, too many are", *message);
      return out.put(vote);
    }
    inject(out, kMessageHeldBack, *message);
    out.set_timer(timer(0, held_.add(vote)), patience);
  }

  const Duration margin_;
  const Duration timeout_;  ///< The group's leader timeout, or zero if it has none.
  const RetryTimerTraits retry_timer_;
  std::map<TimerKey, Time> deadlines_;  ///< When each pending leader timeout fires.
  std::vector<Effect> votes_of_step_;
  PutOff<Effect> held_;
};

const bool registered =
    BehaviourCatalog::add<LateVotes>(
        {.name = "late_votes",
         .family = "consensus",
         .summary = "delays its votes until just before the timeout",
         .about =
             "It sends each vote, and each message that carries one of its votes, `margin` before the leader timeout "
             "of its protocol would fire. If that timer is not running, it counts from the vote. A protocol that "
             "declares no such timeout aims at its earliest timer. This finds races "
             "between timeouts and quorums, and shows the cost of the f slowest replicas when their votes are needed.",
         .example = "- { behaviour: late_votes, agents: \"replica[3]\", margin: 2ms }",
         .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}}) &&
    declare_attacked_role("late_votes", kAttackedReplica);

}  // namespace
}  // namespace conclave
