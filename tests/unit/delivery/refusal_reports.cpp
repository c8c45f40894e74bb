// How a reliable layer reports a refused declaration, and what ordering layers do then.

#include <doctest/doctest.h>

#include <memory>
#include <string_view>
#include <vector>

#include "core/catalog.hpp"
#include "core/estimate.hpp"
#include "protocols/delivery/declarations.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {
namespace {

/// A run in which each stack has one given layer.
struct StackWithLayer final : NetworkEstimate {
  const Value* options(std::string_view, std::string_view component) const override {
    return component == layer ? &no_options : nullptr;
  }
  std::string_view layer;
  Value no_options = Value::map();
};

/// Sends a declaration to agent 1, and emits what the reliable layer says in return.
class DeclaringOrder final : public Layer {
  void on_input(const View&, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) out.send(agent(1), share(SequencedSkip{.first = 1, .below = 2}));
    if (const auto* message = std::get_if<Message>(&input)) out.put(Emit{message->body});
  }
};

/// Agent 0 of a pair, which runs a stack that the test has built.
struct RefusedSender {
  RefusedSender() { roster.add("peer", 2, "traffic"); }

  std::unique_ptr<Layer> make(std::string_view layer) const {
    Diagnostics diagnostics;
    return LayerCatalog::configure(layer, Value::map(), diagnostics)
        .make({.roster = roster, .group = roster.groups()[0], .self = agent(0), .estimate = estimate});
  }

  /// The messages and events of one step.
  std::vector<RecordPtr> step(Layer& stack, const Input& input) const {
    Crypto crypto(keys, agent(0), {});
    Random random(Stream(1, "refusal"));
    Outbox out;
    stack.step({agent(0), kStartOfRun, roster.groups()[0].agents, roster, random, crypto}, input, out);
    std::vector<RecordPtr> records;
    for (const Effect& effect : out.effects()) {
      if (const auto* send = std::get_if<Send>(&effect)) records.push_back(send->body);
      if (const auto* emit = std::get_if<Emit>(&effect)) records.push_back(emit->event);
    }
    return records;
  }

  Roster roster;
  StackWithLayer estimate;
  const KeyRing keys{SignatureScheme::modelled, 1, 2};
};

/// Sends a message to agent 1 for each request, and emits each message that it gets.
class EmittingWriter final : public Protocol {
  void step(const View&, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Request>(input)) out.send(agent(1), share(TrafficItem{}));
    if (const auto* message = std::get_if<Message>(&input)) out.put(Emit{message->body});
  }
};

/// What an ordering layer gets when its declaration is refused, in the stack [exactly_once, another layer, order].
RecordPtr report_of_refusal() {
  RefusedSender sender;
  sender.estimate.layer = "dag";
  auto between = std::make_unique<Layer>();
  between->wrap([](std::uint64_t) { return std::make_unique<DeclaringOrder>(); }, 2);
  const std::unique_ptr<Layer> reliable = sender.make("exactly_once");
  reliable->wrap([&](std::uint64_t) { return std::move(between); }, 3);
  sender.step(*reliable, Start{});
  const DeliveryAck refusal{.sequence = 1, .attempt = 1, .accepted = false, .credit = 1};
  return sender.step(*reliable, Message{agent(1), share(refusal)}).back();
}

}  // namespace

TEST_CASE("refusal reports: the ordering layer learns which declaration has been refused") {
  const RecordPtr report = report_of_refusal();
  const auto* refused = report->as<DeclarationRefused>();
  REQUIRE(refused != nullptr);
  CHECK(refused->to == agent(1));
  CHECK(refused->body->type->name == "sequenced_skip");
}

TEST_CASE("refusal reports: a receiver without state that refuses a skip is told where the lane continues") {
  for (const std::string_view name : {"fifo", "conversations"}) {
    CAPTURE(name);
    const RefusedSender sender;
    const std::unique_ptr<Layer> order = sender.make(name);
    order->wrap([](std::uint64_t) { return std::make_unique<EmittingWriter>(); }, 1);
    const auto tell = [&](auto record) { return sender.step(*order, Message{agent(0), share(std::move(record))}); };
    sender.step(*order, Start{});
    tell(DeliveryCarried{});
    sender.step(*order, Request{});
    const RecordPtr second = sender.step(*order, Request{}).at(0);
    const RecordPtr skip =
        tell(DeliveryNotice{.to = agent(1), .state = "dead_lettered", .attempts = 1, .body = second}).at(0);
    tell(DeliveryForgotten{.to = agent(1)});

    const std::vector<RecordPtr> answer = tell(DeclarationRefused{.to = agent(1), .body = skip});
    REQUIRE(answer.size() == 1);
    const auto* start = answer[0]->innermost().as<SequencedSkip>();
    REQUIRE(start != nullptr);
    CHECK(start->first == 1);
    CHECK(start->below == 3);
  }
}

}  // namespace conclave
