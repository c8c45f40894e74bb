// NAK storm: asks again and again for messages that it has, so that its senders send them again. Every answer is longer
// than the question: an amplifier, if senders do not limit what they repeat.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class NakStorm final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::uint32_t naks = 10;
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add(
          "naks", &Options::naks, "NAKs sent for each received message", {.least = 1, .most = 10'000});
      return table;
    }
  };
  NakStorm(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("nak_storm", deployment, options), naks_(options.naks) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    forward(view, input, out);
    const auto* message = std::get_if<Message>(&input);
    const auto* envelope = message ? message->body->as<SequencedEnvelope>() : nullptr;
    if (!envelope || !strikes(view, *envelope)) return;
    inject(out, "asked for what it has", message->body->type->name, message->from, naks_);
    SequencedNak nak;
    nak.epoch = envelope->epoch;
    nak.lane = envelope->lane;
    nak.first = 1;
    nak.last = envelope->sequence;
    const auto question = share(std::move(nak));
    for (std::uint32_t i = 0; i < naks_; i++) out.send(message->from, question);
  }

 private:
  const std::uint32_t naks_;
};

const bool registered =
    BehaviourCatalog::add<NakStorm>(
        {.name = "nak_storm",
         .family = "delivery",
         .summary = "repeatedly requests messages that it already has",
         .about =
             "For each message of the layers `fifo` and `per_key`, it sends `naks` NAKs for all earlier messages. "
             "Honest senders limit the rate of repairs per receiver. If a reliable layer is outside those layers, the "
             "NAKs have no envelope and are rejected.",
         .example = "- { behaviour: nak_storm, agents: \"peer[3]\", naks: 20 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("nak_storm", kAttackedDeliveryLayer);

}  // namespace
}  // namespace conclave
