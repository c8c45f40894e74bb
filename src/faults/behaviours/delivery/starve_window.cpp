// Window starvation: grants its senders no credit, so that they have to send it one message at a time, and may run out
// of buffers with what waits.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class StarveWindow final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  StarveWindow(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("starve_window", deployment, options) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const auto* ack = message ? message->body->as<DeliveryAck>() : nullptr;
    const auto* held = message ? message->body->as<DeliveryHeld>() : nullptr;
    if ((!ack && !held) || !strikes(view, *message->body)) return out.put(wanted);
    inject(out, "granted no credit", *message);
    out.put(with_body(wanted, ack ? starved(*ack) : starved(*held)));
  }

 private:
  template <class Answer>
  static RecordPtr starved(Answer answer) {
    answer.credit = 0;
    return share(std::move(answer));
  }
};

const bool registered =
    BehaviourCatalog::add<StarveWindow>(
        {.name = "starve_window",
         .family = "delivery",
         .summary = "grants its senders no credit",
         .about =
             "Sets the credit in its acknowledgements to 0. Senders still keep one message in flight, as TCP probes a "
             "closed window. Further messages wait in a bounded buffer and are given up when it is full. Messages to "
             "other receivers are not delayed.",
         .example = "- { behaviour: starve_window, agents: \"peer[3]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("starve_window", kAttackedDeliveryLayer);

}  // namespace
}  // namespace conclave
