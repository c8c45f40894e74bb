// Witness: gives each message of any protocol a true name, so that checkers of delivery can follow it through the
// layers outside of this one. Innermost of the layers: `stack: [exactly_once, causal, witness, pbft]`. It measures and
// changes nothing but the size of messages, by 24 bytes.

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/hash.hpp"
#include "core/promises.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/total/own_copies.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

/// The hash of Record::encode(), without its allocations.
std::uint64_t witnessed_content(const Record& body) {
  thread_local Encoding scratch;
  scratch.bytes.assign(reinterpret_cast<const char*>(&body.type->tag), sizeof body.type->tag);
  body.type->encode(body, scratch);
  return hash64(scratch.bytes);
}

class Witness final : public Layer {
 public:
  Witness(const NoOptions&, const Deployment&) {}

  static void check(const NoOptions&, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
    if (deployment.group.protocol != ProtocolCatalog::built_in_name("traffic")) return;
    diagnostics.error(written.at, "`traffic` names its messages itself, and `witness` would name them once more",
                      "leave `witness` out");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) life_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
    pass_inwards(view, input, out);
    for (const RecordPtr& copy : announced_.take_unpaired()) announce_own_copy(view.self, copy, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (announced_.take(view.self, wanted)) return;
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || (send->to.is_one() && send->to.only() == view.self)) return out.put(wanted);
    // The event could not tell the broadcast of a group's only member from a message to that member.
    if (!send->to.as_list() && send->to.as_range().count == 1 && send->to.count(view.self) == 0) return out.put(wanted);

    const std::uint64_t content = witnessed_content(*send->body);
    const RecordPtr seal =
        share(WitnessSeal{.life = life_, .number = ++number_, .content = content, .body = send->body});
    MessageSubmitted submitted;
    submitted.life = life_;
    submitted.number = number_;
    submitted.content = content;

    // Under a total order, the author's own copy has the same name as the others.
    if (announced_.pair_with_message()) {
      submitted.to = Addressees::with_author(send->to, view.self);
      announce_own_copy(view.self, seal, out);
    } else {
      submitted.to = Addressees::of(send->to);
    }
    out.emit(std::move(submitted));
    out.put(Send{send->to, seal});
  }

 private:
  void pass_inwards(const View& view, const Input& input, Outbox& out) {
    const auto* message = std::get_if<Message>(&input);
    const auto* seal = message ? message->body->as<WitnessSeal>() : nullptr;
    const auto* notice = message && message->from == view.self ? message->body->as<DeliveryNotice>() : nullptr;
    if (seal && seal->body) {
      on_seal(view, message->from, *seal, out);
    } else if (notice) {
      on_notice(view, *notice, out);
    } else {
      forward(view, input, out);
    }
  }

  void on_seal(const View& view, AgentId from, const WitnessSeal& seal, Outbox& out) {
    MessageReceived received;
    received.message = {from, seal.life, seal.number};
    received.content = witnessed_content(*seal.body);
    out.emit(std::move(received));
    forward(view, Message{from, seal.body}, out);
  }

  void on_notice(const View& view, const DeliveryNotice& notice, Outbox& out) {
    const auto* seal = notice.body->as<WitnessSeal>();
    if (!seal) return forward(view, Message{view.self, share(notice)}, out);
    MessageSettled settled;
    settled.life = seal->life;
    settled.number = seal->number;
    settled.to = notice.to;
    settled.state = notice.state;
    settled.attempts = notice.attempts;
    settled.token = notice.token;
    out.emit(std::move(settled));
    DeliveryNotice unsealed = notice;
    unsealed.body = seal->body;
    forward(view, Message{view.self, share(std::move(unsealed))}, out);
  }

  std::uint64_t life_ = 0;
  std::uint64_t number_ = 0;
  AnnouncedCopies announced_;
};

const bool registered =
    LayerCatalog::add<Witness>(
        {.name = "witness",
         .family = "delivery",
         .summary = "records the messages of any protocol for the delivery checkers",
         .about =
             "Place it innermost, directly around the protocol. It records each message that the protocol sends or "
             "receives under an identity that is independent of other layers. `no_duplication`, `conservation`, "
             "`causal_order` and the other delivery checkers use these records.",
         .example = "- { group: replica, count: 4, stack: [exactly_once, witness, pbft] }",
         .traits = {.reads = "nothing",
                    .serves = "messages",
                    .idle_when_silent = true,
                    .known_peers = true,
                    .delivery = {.retransmissions = Retransmissions::none}}}) &&
    declare_promises("witness", {.checks = "delivery_integrity"});

}  // namespace
}  // namespace conclave
