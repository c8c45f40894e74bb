// Withheld acknowledgements: takes messages and says nothing. Its senders repeat themselves until they give up.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class WithholdAcks final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  WithholdAcks(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("withhold_acks", deployment, options) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool answers = message && (message->body->as<DeliveryAck>() || message->body->as<DeliveryHeld>());
    if (!answers || !strikes(view, *message->body)) return out.put(wanted);
    inject(out, "withheld an acknowledgement", *message);
  }
};

const bool registered =
    BehaviourCatalog::add<WithholdAcks>(
        {.name = "withhold_acks",
         .family = "delivery",
         .summary = "receives messages without acknowledging them",
         .about =
             "Delivers the messages that it receives but never acknowledges them. Senders retransmit until their "
             "attempts, deadline or retry budget run out, and then consider the message lost. Those three limits, the "
             "window and congestion control bound the cost.",
         .example = "- { behaviour: withhold_acks, agents: \"peer[3]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("withhold_acks", kAttackedDeliveryLayer);

}  // namespace
}  // namespace conclave
