// Committed: messages of some kinds count only if a group of replicas has agreed on them. Both ends have this layer.
//
//   sender's inside        sender                 replicas        receiver           receiver's inside
//     |-- award ------------>|-- request: digest --->|                |                       |
//     |   (held back)        |<--- signed answers ---|                |                       |
//     |                      |------------ award, answers ----------->|-- award ------------->|
//
// The sender holds such a message back and has a client at its side ask the replicas to execute a request that names
// its digest: of its words and of whom it is for. When the client believes them, the message leaves with their answers.
// The receiver lets it in if f + 1 replicas have signed that very digest; one of them is honest, so the message stands
// in the history that all honest replicas share. A sender that changes a word after the vote, or tells it to somebody
// else, has no such answers to show. The replicas can work on several messages at once, which leave in their own order.
//
// With `messages: [award]` around auctioneers and bidders no contract comes into being that is not on record; with
// `[hierarchy_charter]` around the members of a hierarchy no office does.

#include <map>

#include "core/behaviour.hpp"
#include "core/clock.hpp"
#include "core/companion.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/promises.hpp"
#include "core/stake.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/consensus/fixed_members.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/commitment.hpp"
#include "words/consensus/embedded_client.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"

namespace conclave {
namespace {

class Committed final : public Companion {
 public:
  struct Options {
    MessageKinds messages;
    EmbeddedClientOptions client;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("messages", &Options::messages,
                       "kinds of messages that need agreement, such as `award`; must be equal at sender and receiver")
              .require("consensus_client", &Options::client,
                       "options of the client that submits them; `replicas` and `f` must be equal at sender and "
                       "receiver, and `outstanding` is 64 by default");
      return table;
    }
  };

  Committed(const Options& options, const Deployment& deployment)
      : Companion(options.client.chosen.make(deployment)),
        messages_(options.messages),
        replicas_(replicas(options, deployment).agents),
        stake_(replicas(options, deployment)),
        witnesses_(stake_.witness(liars(options, deployment))) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    options.client.chosen.check(deployment, diagnostics);
    const Group* group = deployment.roster.find(options.client.chosen.options.find("replicas")->text);
    require_fixed_members("committed", group, written.at, diagnostics);
  }

 protected:
  /// A bundle needs agreement as a whole if one of its entries does.
  bool needs_agreement(const Record& message) const {
    return is_bundle(*message.type) ? messages_.matches(message) : messages_.contains(message.type);
  }

  // The sender.

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const RecordPtr* body = body_of(wanted);
    if (!body || !needs_agreement(**body)) return out.put(wanted);
    AddressedMessage message;
    message.to = receivers(wanted);
    message.body = *body;
    const Digest digest = message.digest();
    waiting_.emplace(++requests_, Waiting{wanted, share(std::move(message)), digest, {}});
    ask(view, Request{requests_, 0, digest}, out);
  }

  void on_said(const View&, const Record& event, Outbox& out) override {
    if (const auto* refusal = event.as<RefusalAccepted>()) {
      waiting_.erase(refusal->request);
    } else if (const auto* completed = event.as<RequestCompleted>()) {
      if (const auto agreed = waiting_.find(completed->request); agreed != waiting_.end())
        agreed->second.is_agreed = true;
    }

    while (!waiting_.empty() && waiting_.begin()->second.is_agreed) {
      auto first = waiting_.extract(waiting_.begin());
      send_with_answers(first.key(), first.mapped(), out);
    }
  }

  // The receiver.

  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (message && message->body->as<CommittedMessage>())
      return on_committed(view, message->from, static_cast<const CommittedMessage&>(*message->body), out);
    if (message && needs_agreement(*message->body))
      return refuse(message->from, *message->body, "no replica has answered for it", out);
    if (message) keep_answer(view, *message);
    // Replicas ignore what is numbered as something before it: a sender that has lost its memory goes on above.
    if (std::holds_alternative<Start>(input))
      requests_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)) / 1000);
    Companion::on_input(view, input, out);
  }

 private:
  /// A message that the replicas have yet to agree on, or that waits for an earlier one.
  struct Waiting {
    Effect effect;
    AddressedMessagePtr message;
    Digest digest;
    std::map<AgentId, RecordPtr> answers;  ///< by replica
    bool is_agreed = false;
  };

  static void send_with_answers(std::uint64_t request, Waiting& agreed, Outbox& out) {
    MessageCommitted committed;
    committed.request = request;
    committed.kind = agreed.message->body->type->name;
    committed.message = agreed.digest;
    out.emit(std::move(committed));

    CommittedMessage proven;
    proven.message = agreed.message;
    for (const auto& [replica, answer] : agreed.answers) proven.answers.push_back(answer);
    *body_of(agreed.effect) = share(std::move(proven));
    out.put(std::move(agreed.effect));
  }

  static const Group& replicas(const Options& options, const Deployment& deployment) {
    return *deployment.roster.find(options.client.chosen.options.find("replicas")->text);
  }
  static std::uint32_t liars(const Options& options, const Deployment& deployment) {
    const Value* f = options.client.chosen.options.find("f");
    Diagnostics none;  // the client has read it already
    return f && f->is_scalar() ? *ParamType<std::uint32_t>::read(*f, none) : most_liars(replicas(options, deployment));
  }

  /// Where an effect has its message; nullptr if it sends none.
  template <class AnyEffect>
  static auto body_of(AnyEffect& effect) -> decltype(&std::get<Send>(effect).body) {
    if (auto* send = std::get_if<Send>(&effect)) return &send->body;
    if (auto* transfer = std::get_if<Transfer>(&effect)) return &transfer->body;
    return nullptr;
  }
  /// Requires that it sends one.
  static Addressees receivers(const Effect& effect) {
    const auto* send = std::get_if<Send>(&effect);
    return Addressees::of(send ? send->to : Recipients::one(std::get<Transfer>(effect).to));
  }

  /// What replicas say to the client at the side proves to others that they have executed its request.
  void keep_answer(const View& view, const Message& message) {
    const std::shared_ptr<const ClientReply> reply = reply_in(message.body);
    const auto waiting = reply ? waiting_.find(ClientSession::plain(reply->number)) : waiting_.end();
    if (waiting == waiting_.end() || reply->subject != waiting->second.digest || !replicas_.contains(message.from))
      return;
    if (waiting->second.is_agreed) return;
    std::map<AgentId, RecordPtr>& answers = waiting->second.answers;
    if (!answers.contains(message.from) && view.crypto.verify(*reply, message.from))
      answers.emplace(message.from, reply);
  }

  void on_committed(const View& view, AgentId from, const CommittedMessage& committed, Outbox& out) {
    const AddressedMessagePtr& message = committed.message;
    if (!message || !message->body) return;
    if (!message->to.contains(view.self)) return refuse(from, *message->body, "it is for somebody else", out);
    const Digest digest = message->digest();
    if (!proven(view, from, digest, committed.answers))
      return refuse(from, *message->body, "too few replicas have answered for these words", out);
    MessageAdmitted admitted;
    admitted.from = from;
    admitted.kind = message->body->type->name;
    admitted.message = digest;
    out.emit(std::move(admitted));
    forward(view, Message{from, message->body}, out);
  }

  /// True if f + 1 replicas have signed that they have executed a request of this client about this message.
  bool proven(const View& view, AgentId client, const Digest& digest, const std::vector<RecordPtr>& answers) const {
    WeightedVotes witnesses;
    for (const RecordPtr& answer : answers) {
      const auto* reply = answer ? answer->as<ClientReply>() : nullptr;
      if (!reply || reply->client != client || reply->subject != digest) continue;
      const AgentId replica = reply->signature.signer;
      if (!replicas_.contains(replica) || witnesses.contains(replicas_.rank(replica))) continue;
      if (!view.crypto.verify(*reply, replica)) continue;
      witnesses.add(replicas_.rank(replica), stake_);
      if (witnesses.weight() >= witnesses_) return true;
    }
    return false;
  }

  static void refuse(AgentId from, const Record& message, std::string_view reason, Outbox& out) {
    MessageRefused refused;
    refused.from = from;
    refused.kind = message.type->name;
    refused.reason = reason;
    out.emit(std::move(refused));
  }

  const MessageKinds messages_;
  const AgentRange replicas_;
  const Stake stake_;
  const std::uint64_t witnesses_;
  std::uint64_t requests_ = 0;
  std::map<std::uint64_t, Waiting> waiting_;  ///< by request
};

const bool registered =
    LayerCatalog::add<Committed>(
        {.name = "committed",
         .family = "consensus",
         .summary = "accepts messages of chosen kinds only after a group of replicas has agreed on them",
         .about = "The sender submits the digest of such a message to the replicas, then sends the message with their "
                  "signed replies. The receiver rejects it without them. Both need the layer. See docs/pipeline.md.",
         .example =
             "- { group: lead, count: 7, stack: [committed, auctioned, hierarchy_member], committed: { messages: "
             "[award], consensus_client: { replicas: board } } }",
         .traits = {.reads = "crypto",
                    .serves = "requests",
                    .idle_when_silent = true,
                    .instance = {.joins = "nothing", .own_checks = "commitment"},
                    .known_peers = true}}) &&
    declare_promises("committed", {.checks = "commitment, progress", .timers = "consensus_client.retry"}) &&
    declare_timers("committed", {{0, "consensus_client.retry"}});

}  // namespace
}  // namespace conclave
