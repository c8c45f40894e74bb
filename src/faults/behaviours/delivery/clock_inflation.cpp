// Clock inflation: says that third parties have been sent messages that never were. Whoever hears it believes it, and
// its own messages to those third parties wait for ever. One liar so silences honest agents towards each other, which
// is why no deterministic protocol gives causal order and liveness to unicasts with a single liar (Misra, Kshemkalyani,
// 2022).

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "faults/behaviours/delivery/causal_counts.hpp"

namespace conclave {
namespace {

class ClockInflation final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::uint64_t by = 1'000'000;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("by", &Options::by, "amount added to each count", {.least = 1});
      return table;
    }
  };
  ClockInflation(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("clock_inflation", deployment, options), by_(options.by) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || message->peer == kNobody || !strikes(view, *message->body)) return out.put(wanted);
    CausalCountsEditor inflate;
    inflate.about = message->peer;
    inflate.others = true;
    inflate.by = by_;
    RecordPtr changed = message->body->type->edit(*message->body, inflate);
    if (inflate.changes == 0) return out.put(wanted);
    inject(out, "inflated clocks", message->body->type->name, message->peer, inflate.changes);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  const std::uint64_t by_;
};

const bool registered =
    BehaviourCatalog::add<ClockInflation>(
        {.name = "clock_inflation",
         .family = "delivery",
         .summary = "inflates causal counts, so that third parties wait for messages that were never sent",
         .about =
             "In a message of the `causal` layer to one receiver, it raises the counts of messages to all others. The "
             "receiver delivers the message and passes the false counts on, so third parties buffer that receiver's "
             "later messages for ever. This attack makes live causal order impossible with Byzantine agents.",
         .example = "- { behaviour: clock_inflation, agents: \"peer[3]\", from: 1s }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("clock_inflation", kAttackedCausalLayer);

}  // namespace
}  // namespace conclave
