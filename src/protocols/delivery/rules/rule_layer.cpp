// The hidden layer that applies the section `messages`. It wraps each selected message in a label, which the delivery
// layers outside it read. So only the sender evaluates rules, and the layers need not know any protocol's messages.
//
//   protocol -- witness -- rule layer -- fifo ----------------- exactly_once
//                          label         numbers or skips it    retransmits or skips it
//
// The component inside may name the message in an event, directly before it sends it. The layer copies the label into
// that event. Checkers thus learn what the rule has asked for, and not what the layers have made of it.
//
// The label is a `labelled_message`, and each skipped layer puts a `bulk_envelope` in the place of its header. If a
// layer that does not follow rules wraps a message, the layers outside it treat that message as if no rule had selected
// it. Events show a conversation as a hash of 32 bits. Two conversations with the same hash share an order, which
// breaks no guarantee.
//
// An order checker judges only the messages that have its order. Under `conversations` without rules, it covers the
// conversations that have its order, or all if none has.
//
// A durable layer does not store a best-effort message, but lets it leave only after the sync of its step. Timers are
// derived as if all messages were reliable.

#include <optional>
#include <utility>

#include "core/clock.hpp"
#include "core/layer.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/rules/message_labeller.hpp"

namespace conclave {
namespace {

class RuleLayer final : public Layer {
 public:
  RuleLayer(MessageLabeller::Rules rules, bool has_tokens) : rules_(std::move(rules)), has_tokens_(has_tokens) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (!labeller_) labeller_.emplace(rules_, view.self, static_cast<std::uint64_t>(nanoseconds(true_time(view))));

    const auto* message = std::get_if<Message>(&input);
    if (!message) {
      forward(view, input, out);
    } else if (message->from == view.self) {
      forward(view, Message{view.self, without_label(message->body)}, out);
    } else {
      on_message(view, *message, out);
    }
    release_submission(out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (send && !to_itself(*send, view.self)) return on_send(view, *send, out);
    release_submission(out);

    const auto* received = is_receiving_best_effort_ ? emitted_as<MessageReceived>(wanted) : nullptr;
    const auto* query = send ? send->body->as<DeliveryQuery>() : nullptr;
    if (const auto* submitted = emitted_as<MessageSubmitted>(wanted)) {
      submission_ = *submitted;
    } else if (received) {
      MessageReceived marked = *received;
      marked.is_best_effort = true;
      out.emit(std::move(marked));
    } else if (query && query->token == 0 && has_tokens_ && was_last_best_effort_) {
      // Token 0 would mean an earlier message. The query still goes out, so that all answers keep their order.
      out.send(view.self, share(DeliveryQuery{.token = kNoToken}));
    } else {
      out.put(wanted);
    }
  }

 private:
  /// No reliable layer issues this token, so its state is always `unknown`.
  static constexpr std::uint64_t kNoToken = UINT64_MAX;

  void on_message(const View& view, const Message& message, Outbox& out) {
    const auto* labelled = message.body->as<LabelledMessage>();
    if (!labelled || !labelled->body) return forward(view, message, out);

    is_receiving_best_effort_ = labelled->label.order == MessageOrder::best_effort;
    forward(view, Message{message.from, labelled->body}, out);
    is_receiving_best_effort_ = false;
  }

  /// Returns a notice, an answer of the layers or the agent's own copy as the component inside expects it.
  static RecordPtr without_label(const RecordPtr& own) {
    if (const auto* copy = own->as<LabelledMessage>(); copy && copy->body) return copy->body;
    if (const auto* state = own->as<DeliveryState>(); state && state->token == kNoToken)
      return share(DeliveryState{.token = 0, .state = state->state});

    const auto* notice = own->as<DeliveryNotice>();
    const LabelledMessage* labelled = notice && notice->body ? labelled_in(*notice->body) : nullptr;
    return labelled ? unwrapped(*notice, labelled->body) : own;
  }

  void on_send(const View& view, const Send& send, Outbox& out) {
    const auto* seal = send.body->as<WitnessSeal>();
    const RecordPtr& content = seal && seal->body ? seal->body : send.body;

    // A behaviour inside can send a named message after its event. A label would then contradict that event.
    const bool has_passed_checkers = !submission_ && (seal || send.body->as<TrafficItem>());
    std::optional<MessageLabeller::Labelling> labelling;
    const AgentId receiver = send.to.is_one() ? send.to.only() : kNobody;
    if (!has_passed_checkers) labelling = labeller_->label(content, submission_ ? &*submission_ : nullptr, receiver);

    release_submission(out);
    for (KindPassedOver& event : labeller_->take_passed_over()) out.emit(std::move(event));
    was_last_best_effort_ = labelling && labelling->label.order == MessageOrder::best_effort;
    if (!labelling) return out.put(send);

    labelling->event.receivers = send.to.count(view.self);
    out.emit(std::move(labelling->event));
    out.put(Send{send.to, share(LabelledMessage{.label = std::move(labelling->label), .body = send.body})});
  }

  void release_submission(Outbox& out) {
    if (!submission_) return;
    out.emit(std::move(*submission_));
    submission_.reset();
  }

  const MessageLabeller::Rules rules_;
  const bool has_tokens_;
  std::optional<MessageLabeller> labeller_;     ///< it is made at the first input, which begins the incarnation
  std::optional<MessageSubmitted> submission_;  ///< the event waits for its message, at most until the step ends
  bool is_receiving_best_effort_ = false;
  bool was_last_best_effort_ = false;
};

MakeRuleLayer plan_labelling(const std::vector<MessageRule>& rules, const RuleStack& stack) {
  const auto shared = std::make_shared<std::vector<StackRule>>();
  for (const MessageRule& rule : rules) shared->emplace_back(rule, stack);

  return [shared, has_tokens = stack.is_reliable()](const Deployment&) -> std::unique_ptr<Layer> {
    return std::make_unique<RuleLayer>(shared, has_tokens);
  };
}

const bool registered = declare_rule_layer(plan_labelling);

}  // namespace
}  // namespace conclave
