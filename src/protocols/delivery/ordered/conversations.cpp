// Each conversation in an order of its own. `fifo`, `causal`, `per_key` and `dag` order all that goes through them;
// this layer has one of each that is wanted, side by side, and sends every message through that of its conversation. So
// a lost message of one conversation holds up nothing of another whose order does not ask for it.
//
//   whoever is inside ---- conversation 0 ----> fifo ----.
//                     `--- conversation 1 ----> causal ---+--> network
//                     `--- conversation 2 ----------------'
//
// What is promised is what the layer of the conversation promises, among the conversations of that order. Nothing may
// get lost: use it inside of `exactly_once`.

#include <algorithm>
#include <array>
#include <vector>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/causal/causal_options.hpp"
#include "protocols/delivery/declarations.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/lane_keeper.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/reports.hpp"

namespace conclave {

enum class ConversationOrder : std::uint8_t { strict, causal, per_key, dependencies, none };
template <>
struct Choices<ConversationOrder> {
  static constexpr std::pair<ConversationOrder, std::string_view> kNames[] = {
      {ConversationOrder::strict, "strict"},
      {ConversationOrder::causal, "causal"},
      {ConversationOrder::per_key, "per_key"},
      {ConversationOrder::dependencies, "dependencies"},
      {ConversationOrder::dependencies, "partial"},
      {ConversationOrder::dependencies, "dag"},
      {ConversationOrder::none, "none"}};
};

namespace {

/// The layer that keeps each order; none needs none.
constexpr std::array<std::string_view, 4> kLayers = {"fifo", "causal", "per_key", "dag"};

struct ConversationEnvelope : RecordOf<ConversationEnvelope> {
  static constexpr std::string_view kName = "conversation_envelope";
  ConversationOrder order{};
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("order", self.order);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const {
    const OrderingFacts inner = body ? ordering_facts(*body) : OrderingFacts();
    facts.is_ordered = true;
    facts.needs_confirmation = inner.needs_confirmation;
    facts.is_declaration = inner.is_declaration;
  }
};

/// Stands inside of a layer for whoever is inside of all: it says what it is told to, and keeps what it hears.
class Ear final : public Protocol {
 public:
  void step(const View&, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Request>(input)) out.put(*says);
    if (const auto* message = std::get_if<Message>(&input)) heard.emplace_back(message->from, message->body);
  }
  const Send* says = nullptr;
  std::vector<std::pair<AgentId, RecordPtr>> heard;
};

class Conversations final : public Layer, public LaneKeeper {
 public:
  struct Options {
    std::vector<ConversationOrder> orders{ConversationOrder::strict};
    Duration again = std::chrono::seconds(1);
    std::optional<CausalAlgorithm> algorithm;
    std::uint32_t buffer = 65'536;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("orders", &Options::orders,
                   "the order of conversations 0, 1, 2 and so on; the last entry applies to all further ones, and to "
                   "those that a rule of `messages` names without an `order`. `partial`, `dependencies` and `dag` are "
                   "the same order")
              .add("again", &Options::again,
                   "the option `again` of `causal` and `dag`. If not given, it is raised to two round trips",
                   {.least = Duration(1)})
              .derived()
              .add("algorithm", &Options::algorithm,
                   "the option `algorithm` of `causal`, with the same default; its `patience` is 4 times `again`")
              .derived()
              .add("buffer", &Options::buffer,
                   "the option `buffer` of each order. If not given, it is raised to hold all that the workloads offer",
                   {.least = 1, .most = kOrderBufferMax})
              .derived();
      return table;
    }
  };
  Conversations(const Options& options, const Deployment& deployment) : orders_(options.orders) {
    for (std::uint32_t i = 0; i < kLayers.size(); i++) {
      Diagnostics none;
      Value given = Value::map();
      given.set("buffer", ParamType<std::uint32_t>::write(options.buffer));
      // What is missing comes by the reliable layer outside, or not at all.
      if (kLayers[i] == "fifo" || kLayers[i] == "per_key")
        given.set("naks", Value::scalar("0"));
      else
        given.set("again", ParamType<Duration>::write(options.again));
      if (kLayers[i] == "causal") {
        given.set("patience", ParamType<Duration>::write(repeated(options.again, 4)));
        if (options.algorithm) given.set("algorithm", ParamType<CausalAlgorithm>::write(*options.algorithm));
        if (options.algorithm.value_or(default_causal_algorithm(deployment)) == CausalAlgorithm::hybrid)
          given.set("dependencies", ParamType<std::uint32_t>::write(hybrid_dependencies(deployment)));
      }
      lines_[i].layer = LayerCatalog::configure(LayerCatalog::built_in_name(kLayers[i]), given, none).make(deployment);
      const auto listen = [this, i](std::uint64_t) {
        auto ear = std::make_unique<Ear>();
        lines_[i].ear = ear.get();
        return ear;
      };
      lines_[i].layer->wrap(listen, i + 1);
      lines_[i].keeper = dynamic_cast<const LaneKeeper*>(lines_[i].layer.get());
    }
  }

  void list_crowded(std::vector<AgentId>& receivers) const override {
    for (const Line& line : lines_)
      if (line.keeper) line.keeper->list_crowded(receivers);
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_again(options.again, deployment, derivation);
    derive_order_buffer(options.buffer, deployment, derivation);
    const auto is_asked_for = [&](MessageOrder order) {
      return rules_ask_for(deployment.estimate, deployment.group, order);
    };
    if (std::ranges::count(options.orders, ConversationOrder::causal) > 0 || is_asked_for(MessageOrder::causal))
      derive_causal_algorithm(options.algorithm, deployment, derivation);
    if (!options.algorithm) options.algorithm = default_causal_algorithm(deployment);

    constexpr std::array kOrders = {MessageOrder::strict, MessageOrder::causal, MessageOrder::partial,
                                    MessageOrder::none};
    if (std::ranges::none_of(kOrders, is_asked_for) && !rules_name_conversations(deployment.estimate, deployment.group))
      note_unlabelled_messages(deployment, "conversations", "puts all messages into one conversation",
                               "{ kinds: [order], conversation: customer }", derivation);
  }

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.orders.empty())
      diagnostics.error(written.find("orders")->at, "no conversation has an order", "name one: strict, or none");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (!message) {
      if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input))
        for (std::uint32_t i = 0; i < kLayers.size(); i++) consult(view, i, input, out);
      return forward(view, input, out);
    }
    if (message->from == view.self && tell_lines(view, message->body, out)) return;
    if (message->from == view.self && message->body->as<DeclarationRefused>()) return on_refused(view, *message, out);
    const auto* notice = message->from == view.self ? message->body->as<DeliveryNotice>() : nullptr;
    const Record& body = notice ? *notice->body : *message->body;
    if (const auto* envelope = body.as<ConversationEnvelope>(); envelope && envelope->body) {
      const Message inner{message->from, notice ? unwrapped(*notice, envelope->body) : envelope->body};
      const auto order = static_cast<std::uint32_t>(envelope->order);
      order < kLayers.size() ? consult(view, order, inner, out) : forward(view, inner, out);
    } else if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body && !notice) {
      forward(view, Message{message->from, bulk->body}, out);
    } else if (message->from == view.self) {
      forward(view, input, out);
    } else {
      out.emit(refusal(message->from, body, kNoSuchLayer));
    }
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || to_itself(*send, view.self)) return out.put(wanted);
    if (skips_order(*send->body)) return send_in_bulk(*send, out);
    const ConversationOrder order = order_of(label_of(*send->body));
    if (order == ConversationOrder::none) {
      inner_order_.note_sent(*send->body);
      return out.put(enveloped(order, *send));
    }
    const auto line = static_cast<std::uint32_t>(order);
    lines_[line].ear->says = send;
    consult(view, line, Request{}, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    const auto line = static_cast<std::uint32_t>(key.id >> kLineShift);
    const std::uint64_t id = key.id & ((std::uint64_t{1} << kLineShift) - 1);
    consult(view, line, TimerFired{{.name = key.name, .layer = line + 1, .id = id}}, out);
  }

 private:
  /// A layer of its own for each order.
  struct Line {
    std::unique_ptr<Layer> layer;
    Ear* ear = nullptr;  ///< inside of it
    const LaneKeeper* keeper = nullptr;  ///< the same layer, if it frees settled lanes
  };
  /// Where in a timer's id its line stands: layers name timers by agents.
  static constexpr int kLineShift = 56;

  ConversationOrder order_of(const LabelView& label) const {
    if (label.order == MessageOrder::strict) return ConversationOrder::strict;
    if (label.order == MessageOrder::causal) return ConversationOrder::causal;
    if (label.order == MessageOrder::partial) return ConversationOrder::dependencies;
    return orders_[std::min<std::size_t>(label.conversation, orders_.size() - 1)];
  }

  /// What concerns all orders: each hears its part of it. False if it is something else.
  bool tell_lines(const View& view, const RecordPtr& body, Outbox& out) {
    if (const auto* report = body->as<DeliveryAwaited>()) {
      for (std::uint32_t line = 0; line < kLayers.size(); line++)
        if (lines_[line].keeper) consult(view, line, Message{view.self, part_of(*report, line)}, out);
      return true;
    }

    const auto* forgotten = body->as<DeliveryForgotten>();
    if (!forgotten && !body->as<DeliveryCarried>()) return false;
    for (std::uint32_t line = 0; line < kLayers.size(); line++)
      consult(view, line, Message{view.self, forgotten ? part_of(*forgotten, line) : body}, out);
    if (forgotten && inner_order_.exists())
      forward(view, Message{view.self, part_of(*forgotten, static_cast<std::uint32_t>(ConversationOrder::none))}, out);
    return true;
  }

  /// Passes a DeclarationRefused to the layer that made the declaration.
  void on_refused(const View& view, const Message& refused, Outbox& out) {
    const Record* part = refused.body.get();
    while (part && !part->as<ConversationEnvelope>()) part = part->enclosed();
    const ConversationOrder order = part ? part->as<ConversationEnvelope>()->order : ConversationOrder::none;
    const auto line = static_cast<std::uint32_t>(order);
    line < kLayers.size() ? consult(view, line, refused, out) : forward(view, refused, out);
  }

  template <class Report>
  static RecordPtr part_of(const Report& report, std::uint32_t line) {
    Report part;
    part.to = report.to;
    for (const RecordPtr& awaited : report.awaited) {
      const auto* envelope = awaited->as<ConversationEnvelope>();
      if (envelope && static_cast<std::uint32_t>(envelope->order) == line) part.awaited.push_back(envelope->body);
    }
    return share(std::move(part));
  }

  static Send enveloped(ConversationOrder order, const Send& send) {
    ConversationEnvelope envelope;
    envelope.order = order;
    envelope.body = send.body;
    return {send.to, share(std::move(envelope))};
  }

  /// Gives the layer of an order an input, does what it wants done, and hands over what it lets through.
  void consult(const View& view, std::uint32_t line, const Input& input, Outbox& out) {
    Outbox wanted;
    lines_[line].layer->step(view, input, wanted);
    out.spend(wanted.spent());
    const auto own = [&](TimerKey key) { return timer(key.name, key.id | std::uint64_t{line} << kLineShift); };
    for (const Effect& effect : wanted.effects()) {
      const auto* send = std::get_if<Send>(&effect);
      const auto* turn = send && to_itself(*send, view.self) ? send->body->as<DeliveryTurn>() : nullptr;
      if (turn) {
        DeliveryTurn told = *turn;
        told.ticket = turn->ticket * kLayers.size() + line;  // each line has tickets of its own
        out.send(view.self, share(std::move(told)));
      } else if (send) {
        out.put(enveloped(static_cast<ConversationOrder>(line), *send));
      } else if (const auto* set = std::get_if<SetTimer>(&effect)) {
        SetTimer rekeyed = *set;
        rekeyed.key = own(set->key);
        out.put(rekeyed);
      } else if (const auto* cancel = std::get_if<CancelTimer>(&effect)) {
        out.cancel_timer(own(cancel->key));
      } else {
        out.put(effect);
      }
    }
    std::vector<std::pair<AgentId, RecordPtr>> heard;
    heard.swap(lines_[line].ear->heard);
    for (const auto& [from, body] : heard) forward(view, Message{from, body}, out);
  }

  const std::vector<ConversationOrder> orders_;
  std::array<Line, kLayers.size()> lines_;
  InnerOrder inner_order_;  ///< It follows only the messages without an order, because each line has its own.
};

const bool registered =
    LayerCatalog::add<Conversations>(
        {.name = "conversations",
         .family = "delivery",
         .summary = "gives each conversation its own order: strict, causal, partial or none",
         .about =
             "Sends each message through `fifo`, `causal`, `per_key`, `dag` or none of them, according to the order of "
             "its "
             "conversation. A rule of `messages` can choose a message's conversation and its order. Other messages "
             "belong to conversation 0. Use it inside `exactly_once`.",
         .example =
             "- { group: peer, count: 4, stack: [exactly_once, conversations, traffic], conversations: { orders: "
             "[strict, causal, none] }, traffic: { conversations: 3 } }",
         .traits = {.reads = "nothing",
                    .stack = {.role = StackRole::order, .envelope = "conversations"},
                    .idle_when_silent = true,
                    .known_peers = true}}) &&
    declare_rule_support("conversations", {.strict = true, .causal = true, .partial = true, .by_conversation = true}) &&
    declare_promises(
        "conversations",
        {.checks = "fifo_order if orders is strict and stack is traffic|witness or messages.order is strict and stack "
                   "is traffic|witness, causal_order if orders is causal and stack is traffic|witness or "
                   "messages.order is causal and stack is traffic|witness, key_order if orders is per_key and stack is "
                   "traffic|witness, dependency_order if orders is dependencies and stack is traffic|witness or "
                   "messages.order is partial and stack is traffic|witness or messages.after is given and stack is "
                   "traffic|witness",
         .timers = "again"}) &&
    declare_timers("conversations", {{kOtherTimers, "repair"}});

}  // namespace
}  // namespace conclave
