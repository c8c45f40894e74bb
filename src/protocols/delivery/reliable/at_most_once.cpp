// At most once: messages are numbered, sent once, and copies of them that the network makes are thrown away. What is
// lost stays lost, and nobody is told.
//
// The receiver remembers the last `window` numbers of each sender. What comes later than that cannot be known again, so
// it is thrown away as well: as IPsec's window against replays does (RFC 4303, section 3.4.3).

#include <map>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/promises.hpp"
#include "protocols/delivery/copies.hpp"
#include "protocols/delivery/dedup_window.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reports.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

class AtMostOnce final : public Layer {
 public:
  /// A receiver needs one bit for each number, and a Byzantine sender can make it allocate all of them.
  static constexpr std::uint32_t kRememberedMax = 1u << 22;

  struct Options {
    std::uint32_t window = 1024;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("window", &Options::window,
                   "sequence numbers per sender that a receiver remembers. If not given, it is raised to hold all that "
                   "the workloads offer",
                   {.least = 1, .most = kRememberedMax})
              .derived();
      return table;
    }
  };
  AtMostOnce(const Options& options, const Deployment&) : window_(options.window) {}

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_buffer("window", options.window, kRememberedMax, deployment, derivation);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) epoch_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
    const auto* message = std::get_if<Message>(&input);
    if (!message || message->from == view.self) return forward(view, input, out);
    if (const auto* bulk = message->body->as<BulkEnvelope>(); bulk && bulk->body)
      return forward(view, Message{message->from, bulk->body}, out);
    const auto* envelope = message->body->as<DeliveryEnvelope>();
    if (envelope && envelope->body && envelope->sequence > 0) return on_envelope(view, message->from, *envelope, out);
    out.emit(refusal(message->from, *message->body, kNoSuchLayer));
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || to_itself(*send, view.self)) return out.put(wanted);
    if (is_best_effort(*send->body)) return send_in_bulk(*send, out);
    copies_.clear();
    send->to.each(view.self, [&](AgentId to, std::uint32_t) { copies_.add(to, ++sent_[to]); });
    const auto wrap = [&](std::uint64_t sequence, AgentId) {
      DeliveryEnvelope envelope;
      envelope.epoch = epoch_;
      envelope.sequence = sequence;
      envelope.attempt = 1;
      envelope.body = send->body;
      return share(std::move(envelope));
    };
    copies_.send(*send, true, wrap, out);
  }

 private:
  struct Incoming {
    std::uint64_t epoch = 0;
    DedupWindow window;
    std::uint64_t skipped = 0;  ///< the window last passed over missing numbers up to here
  };

  void on_envelope(const View& view, AgentId from, const DeliveryEnvelope& envelope, Outbox& out) {
    Incoming& incoming = incoming_.try_emplace(from, Incoming{envelope.epoch, DedupWindow(window_)}).first->second;
    if (envelope.epoch < incoming.epoch)
      return out.emit(violation("stale_epoch", from, incoming.epoch, envelope.epoch));
    if (envelope.epoch > incoming.epoch) incoming = Incoming{envelope.epoch, DedupWindow(window_)};
    if (envelope.sequence > window_ && envelope.sequence - window_ > incoming.window.low()) {
      incoming.skipped = envelope.sequence - window_;
      incoming.window.raise(incoming.skipped);
    }
    if (incoming.window.judge(envelope.sequence) != DedupWindow::Verdict::fresh) {
      const bool too_old = envelope.sequence <= incoming.skipped;
      return out.emit(
          violation(too_old ? "regression" : "duplicate", from, incoming.window.low() + 1, envelope.sequence));
    }
    incoming.window.mark(envelope.sequence);
    forward(view, Message{from, envelope.body}, out);
  }

  const std::uint32_t window_;
  std::uint64_t epoch_ = 0;
  std::map<AgentId, std::uint64_t> sent_;
  std::map<AgentId, Incoming> incoming_;
  Copies<std::uint64_t> copies_;
};

const bool registered =
    LayerCatalog::add<AtMostOnce>(
        {.name = "at_most_once",
         .family = "delivery",
         .summary = "sends each message once and discards duplicates that the network creates",
         .about = "Numbers each message. The receiver discards duplicates and messages too old to check. There are no "
                  "acknowledgements and no retransmissions, so a lost message stays lost.",
         .example = "- { group: replica, count: 4, stack: [at_most_once, pbft] }",
         .traits = {.reads = "nothing",
                    .stack = {.role = StackRole::deduplication, .envelope = "numbered", .per_hop = true},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .delivery = {.retransmissions = Retransmissions::none}}}) &&
    declare_rule_support("at_most_once", {}) &&
    declare_promises("at_most_once", {.checks = "no_duplication if stack is traffic|witness"});

}  // namespace
}  // namespace conclave
