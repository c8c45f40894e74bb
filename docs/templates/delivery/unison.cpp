// Unison: a layer that discards any message overtaken by a later one from the same sender. It suits updates that
// replace each other, such as positions and prices: each delivered message is newer than the previous one.
//
//   sender    1 ---->  2 ----->  3 -->
//   receiver           2         3        1 arrives after 2 and is discarded
//
// Ordering. Each message has a stamp higher than all earlier stamps of its sender: the current time, or the next number
// if two are sent at the same time. Stamps therefore keep rising after a restart without state. A receiver delivers a
// message only if its stamp is the highest so far, which also removes duplicates.
//
// The layer does not retransmit, and does not report losses.

#include <algorithm>
#include <map>

#include "core/catalog.hpp"
#include "core/promises.hpp"

namespace unison_layer {

using namespace conclave;

/// The envelope around each message.
struct UnisonEnvelope : RecordOf<UnisonEnvelope> {
  static constexpr std::string_view kName = "unison_envelope";
  std::uint64_t stamp = 0;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("stamp", self.stamp);
    field("body", self.body);
  }
};

/// An event for the trace and for checkers: a message was discarded.
struct UnisonOvertaken : RecordOf<UnisonOvertaken> {
  static constexpr std::string_view kName = "unison_overtaken";
  AgentId from = kNobody;
  std::uint64_t stamp = 0;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("stamp", self.stamp);
  }
};

class Unison final : public Layer {
 protected:
  /// Intercepts the effects of the inner protocol.
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (!send) return out.put(wanted);
    stamp_ = std::max(stamp_ + 1, static_cast<std::uint64_t>(nanoseconds(view.now)));
    out.put(Send{send->to, share(UnisonEnvelope{.stamp = stamp_, .body = send->body})});
  }

  /// Intercepts its inputs. Bulk data and messages from agents without this layer have no envelope.
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    const auto* envelope = message ? message->body->as<UnisonEnvelope>() : nullptr;
    if (!envelope || !envelope->body) return forward(view, input, out);
    std::uint64_t& newest = newest_[message->from];
    if (envelope->stamp <= newest) return out.emit(UnisonOvertaken{.from = message->from, .stamp = envelope->stamp});
    newest = envelope->stamp;
    forward(view, Message{message->from, envelope->body}, out);
  }

 private:
  std::uint64_t stamp_ = 0;                  ///< stamp of the last message sent
  std::map<AgentId, std::uint64_t> newest_;  ///< stamp of the last delivered message, per sender
};

const bool registered = LayerCatalog::add<Unison>(
    {.name = "unison", .family = "delivery", .summary = "discards messages that a later one has overtaken"});

// Every scenario runs these checks, unless it declines them.
const bool promised = declare_promises("unison", {.checks = "no_duplication, fifo_order"});

}  // namespace unison_layer
