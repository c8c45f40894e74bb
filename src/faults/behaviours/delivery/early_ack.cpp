// Early acknowledgement: acknowledges at once and looks at the message later. What it has not looked at when it crashes
// is lost, although its sender believes that it was delivered: the fault of every queue that answers before it writes.

#include "core/behaviour.hpp"
#include "core/faults/fault_options.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "faults/behaviours/put_off.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class EarlyAck final : public Behaviour {
 public:
  struct Options : MessageOptions {
    Duration by = std::chrono::milliseconds(100);
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("by", &Options::by, "delay between acknowledgement and delivery");
      return table;
    }
  };
  EarlyAck(const Options& options, const Deployment& deployment)
      : Behaviour("early_ack", deployment, options), by_(options.by) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) life_ = static_cast<std::uint64_t>(nanoseconds(view.now));
    if (std::holds_alternative<Restarted>(input)) put_off_.clear();  // never written down
    const auto* message = std::get_if<Message>(&input);
    const auto* envelope = message ? message->body->as<DeliveryEnvelope>() : nullptr;
    if (!envelope || put_off_.full() || !strikes(view, *message->body)) return forward(view, input, out);
    DeliveryAck ack;
    ack.epoch = envelope->epoch;
    ack.sequence = envelope->sequence;
    ack.attempt = envelope->attempt;
    ack.credit = 65'536;
    ack.receiver = life_;
    inject(out, "acknowledged before looking", message->body->type->name, message->from);
    out.send(message->from, share(std::move(ack)));
    out.set_timer(timer(0, put_off_.add({message->from, message->body})), by_);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (const auto late = put_off_.take(key.id)) forward(view, Message{late->first, late->second}, out);
  }

 private:
  const Duration by_;
  std::uint64_t life_ = 0;
  PutOff<std::pair<AgentId, RecordPtr>> put_off_;  ///< by sender
};

const bool registered =
    BehaviourCatalog::add<EarlyAck>(
        {.name = "early_ack",
         .family = "delivery",
         .summary = "acknowledges messages before it processes them",
         .about =
             "Acknowledges each message of a reliable layer at once and delivers it to its protocol `by` later. If "
             "its host goes down in between, the message is lost although its sender believes that it was delivered.",
         .example = "- { behaviour: early_ack, agents: \"peer[3]\", by: 200ms }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("early_ack", kAttackedDeliveryLayer);
const bool kEarlyAckDeclared = declare_fault_options(BehaviourKind::kName, "early_ack", {.off_if = "by is 0s"});

}  // namespace
}  // namespace conclave
