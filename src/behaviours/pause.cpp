// Pause: stands still for a while, as a process that is stopped or a machine that swaps. What comes meanwhile waits,
// and is handled in order when it goes on; nothing is lost, but every promise about time may be broken.

#include <algorithm>
#include <deque>
#include <set>
#include <variant>

#include "core/behaviour.hpp"
#include "core/estimate.hpp"
#include "core/work_control.hpp"

namespace conclave {
namespace {

/// Inputs that wait at most. Those beyond are lost, and the trace says so.
constexpr std::size_t kWaitingMax = 1'000'000;

class Pause final : public Behaviour {
 public:
  struct Options {
    Duration from{};
    Duration until{};
    TimeWindow window() const { return {Time(from), Time(until)}; }
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .require("from", &Options::from, "when the agent stops")
                                    .require("until", &Options::until, "when the agent resumes");
      return table;
    }
  };
  Pause(const Options& options, const Deployment& deployment)
      : Behaviour("pause", deployment, options.window()), costs_(deployment.estimate.of(deployment.group.agents)) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input))
      waiting_.clear(), computations_.clear(), paused_ = false;  // they went with the host
    if (const auto* work = std::get_if<WorkFinished>(&input)) note_end(work->key, out);
    if (!acts(view) && waiting_.empty()) return forward(view, input, out);
    if (waiting_.empty()) stop(view, out);
    const auto* message = std::get_if<Message>(&input);
    if (acts(view) && waiting_.size() >= kWaitingMax) return inject(out, "lost an input, too many wait");
    if (const auto* fired = std::get_if<TimerFired>(&input)) expired_.insert(fired->key);
    waiting_.push_back(message ? Waiting{Start{}, message->from, message->body} : Waiting{input, kNobody, nullptr});
    if (!acts(view)) go_on(view, out);
  }

  /// A timer that is cancelled or set again while its expiry waits does not fire for that expiry.
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* set = std::get_if<SetTimer>(&wanted)) expired_.erase(set->key);
    if (const auto* cancel = std::get_if<CancelTimer>(&wanted)) expired_.erase(cancel->key);
    if (const auto* compute = std::get_if<Compute>(&wanted); compute && view.now < window().from) {
      if (computations_.empty()) set_alarm(kBegin, window().from, view, out);
      computations_.insert(compute->key);
    }
    out.put(wanted);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name == kBegin) {
      if (view.now < window().from) out.set_timer(key, window().from - view.now);
      return acts(view) ? stop(view, out) : void();
    }
    acts(view) ? out.set_timer(timer(kEnd), window().until - view.now) : go_on(view, out);
  }

 private:
  /// kBegin is pending only while the agent computes. Otherwise the pause begins with the first input.
  enum Alarm : std::uint32_t { kEnd, kBegin };

  /// A timer counts from the end of this step.
  void set_alarm(Alarm alarm, Time at, const View& view, Outbox& out) const {
    out.set_timer(timer(alarm), std::max(at - view.now - costs_.handling, Duration::zero()));
  }

  void note_end(WorkKey key, Outbox& out) {
    if (computations_.extract(key) && computations_.empty()) out.cancel_timer(timer(kBegin));
  }

  void stop(const View& view, Outbox& out) {
    if (std::exchange(paused_, true)) return;
    set_alarm(kEnd, window().until, view, out);
    inject(out, "paused");
    out.emit(WorkControl{.action = WorkControl::Action::suspend, .key = work(0)});
  }

  /// A message borrows its body, so that is kept beside it.
  struct Waiting {
    std::variant<Start, Restarted, TimerFired, Request, WorkFinished> other;
    AgentId from;
    RecordPtr body;

    Waiting(const Input& input, AgentId sender, RecordPtr message) : from(sender), body(std::move(message)) {
      std::visit(Overload{[](const Message&) {}, [this](const auto& what) { other = what; }}, input);
    }
  };

  /// Each step pays for one input. So a step takes the oldest waiting input, and more only while they take no time.
  void go_on(const View& view, Outbox& out) {
    if (std::exchange(paused_, false)) out.emit(WorkControl{.action = WorkControl::Action::resume, .key = work(0)});
    const bool costly = costs_.handling + costs_.sign + costs_.verify > Duration::zero();
    while (!waiting_.empty()) {
      const Waiting next = std::move(waiting_.front());
      waiting_.pop_front();
      if (const auto* fired = std::get_if<TimerFired>(&next.other); fired && expired_.erase(fired->key) == 0) continue;
      if (next.body)
        forward(view, Message{next.from, next.body}, out);
      else
        std::visit([&](const auto& what) { forward(view, what, out); }, next.other);
      if (costly || out.spent() > Duration::zero()) break;
    }
    if (!waiting_.empty()) out.set_timer(timer(kEnd), Duration::zero());
  }

  const AgentsEstimate costs_;
  std::deque<Waiting> waiting_;
  std::set<TimerKey> expired_;           ///< the timers in `waiting_` that still count
  std::multiset<WorkKey> computations_;  ///< begun before the pause
  bool paused_ = false;
};

const bool registered = BehaviourCatalog::add<Pause>(
    {.name = "pause",
     .family = "any",
     .summary = "stops for a while, then works through the inputs that arrived meanwhile",
     .benign = true,
     .about =
         "From `from` until `until` the agent processes nothing; its computations, messages and timers wait. "
         "Afterwards it processes "
         "the inputs in order, each at its usual cost in `handling` and signatures, and new inputs queue behind them. "
         "This models a stopped process, a long garbage collection or a machine that swaps. While it lasts, other "
         "agents cannot tell it from a crash.",
     .example = "- { behaviour: pause, agents: \"replica[0]\", from: 2s, until: 5s }",
     .traits = {.fault = {.kind = BenignFault::pause}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
