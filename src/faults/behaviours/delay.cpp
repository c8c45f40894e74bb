// Delay: holds its own messages back, each by a fixed time and a drawn one, so that they leave late and in another
// order. What it takes in it handles in time: it is not slow, it procrastinates.

#include "core/faults/delay_effects.hpp"
#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/put_off.hpp"

namespace conclave {
namespace {

class Delay final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    Duration by{};
    Duration spread{};
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .require("by", &Options::by, "delay of each message", {.most = std::chrono::hours(1)})
              .add("spread", &Options::spread, "maximum extra delay, sampled uniformly for each message",
                   {.most = std::chrono::hours(1)});
      return table;
    }
  };
  Delay(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("delay", deployment, options), by_(options.by), spread_(options.spread) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) held_.clear();  // they went with the host, as the timers did
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    if (held_.full()) {
      inject(out, "not delayed, too many are", *message);
      return out.put(wanted);
    }
    const auto extra = draws().below(static_cast<std::uint64_t>(spread_.count()) + 1);
    out.set_timer(timer(0, held_.add(wanted)), by_ + Duration(static_cast<std::int64_t>(extra)));
    inject(out, kMessageDelayed, *message);
  }

  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  const Duration by_;
  const Duration spread_;
  PutOff<Effect> held_;
};

const bool registered = BehaviourCatalog::add<Delay>(
    {.name = "delay",
     .family = "any",
     .summary = "delays the messages it sends, reordering them if it has a `spread`",
     .about = "Each message leaves `by` later than it should, plus a random time of up to `spread`, so messages can"
              " overtake each other. This models a leader that stays just below every timeout, or votes that arrive"
              " too late to matter. At most 65,536 messages are held; further ones leave at once.",
     .example = "- { behaviour: delay, agents: \"replica[0]\", by: 50ms, spread: 20ms, kinds: [pre_prepare] }",
     .traits = {.fault = {.only_omits = true, .link_rule = "slow"}, .idle_when_silent = true}});
const bool kDelayDeclared =
    declare_fault_options(BehaviourKind::kName, "delay", {.off_if = "by is 0s and spread is 0s"});

}  // namespace
}  // namespace conclave
