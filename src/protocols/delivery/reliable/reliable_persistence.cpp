// The reliable layer with `durable: true`: the transactional outbox and inbox, and the recovery from them.
//
//   sender                                           receiver
//     write the message, sync: it is accepted
//     |-- envelope ------------------------------------>|  the application's step; write the receipt, sync
//     |                                                 |  the delivery is committed
//     |<-------------------------------------------- ack|
//     write that it is settled
//
// A process that restarts continues in its old epoch, so to its peers the restart looks like lost messages.
//
// These wait for a sync:
// - A message that enters the outbox delays its first transmission, and the event `message_accepted`.
// - A received message delays its acknowledgement, unless `acknowledge` is `before_sync`, and its delivery, unless
//   `record` is `after_step`.
// - A message that is given up, or confirmed with `confirm`, delays the events `dead_lettered` and `message_settled`.
//
// Nothing waits for the record of a transmission or an acknowledgement, because its loss only causes a retransmission.
// A restart keeps the sequence numbers, and each message's attempts and deadline, but a power failure can forget the
// latest attempts.
//
// With `record: with_step`, the protocol gets a message when it arrives, but `message_received` enters the trace only
// when the transaction is durable. The protocol's other events are not held back. An answer can therefore precede its
// cause in the trace, and `causal_order` does not see that dependency.
//
// With `acknowledge: before_sync`, a confirmation can precede its delivery, so `sender_belief` can fail without any
// fault. With `record: after_step` the protocol has already processed the message, so that combination delivers at
// least once.

#include "core/clock.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reliable/dead_letters.hpp"
#include "protocols/delivery/reliable/journal.hpp"
#include "protocols/delivery/reliable/reliable_layer.hpp"
#include "words/delivery/handler_events.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {
namespace {

/// Returns the name under which checkers know the message inside these envelopes, if it has one.
std::optional<MessageName> true_name(AgentId author, const Record& envelope) {
  for (const Record* message = &envelope; message; message = message->enclosed()) {
    if (const auto* item = message->as<TrafficItem>()) return MessageName{author, item->life, item->number};
    if (const auto* seal = message->as<WitnessSeal>()) return MessageName{author, seal->life, seal->number};
  }
  return std::nullopt;
}

/// The message is recorded now, and delivered only after the sync.
void report_risk(AgentId from, const Record& body, Outbox& out) {
  if (const auto message = true_name(from, body)) out.emit(MessageAtRisk{.message = *message});
}

}  // namespace

/// The disk belongs to this layer, so the components inside it do not see it.
View ReliableLayer::without_disk(const View& view) {
  View inner = view;
  inner.disk = nullptr;
  return inner;
}

void ReliableLayer::commit(const View& view, Outbox& out) {
  journal_->commit(view, step_, work(0), out);
  step_.clear();
}

/// A transaction has become durable.
void ReliableLayer::on_work(const View& view, const WorkFinished&, Outbox& out) {
  if (!journal_) return;
  const View inner = without_disk(view);
  const DeliveryJournal::Continuation next = journal_->on_synced(out);

  for (const StoredRange& range : next.sendable) {
    Outgoing& stream = outgoing_to(range.peer);
    stream.pending.note_stored(range.below);
    send_untried(inner, range.peer, stream, range.below - range.first, step_);
  }
  for (const auto& [from, body] : next.deliveries) forward(inner, Message{from, body}, step_);

  settle(inner, kNobody, step_);
  commit(view, out);
}

void ReliableLayer::store_message(AgentId to, std::uint64_t sequence, const Pending& pending, Outbox& out) {
  const StoredRange number{StoredSet::submitted, to, 0, epoch_, sequence, sequence + 1};
  journal_->changes().ranges.push_back(number);
  journal_->changes().accepted.push_back(
      {.peer = to, .sequence = sequence, .submitted = pending.submitted, .body = pending.body()});
  journal_->after_sync().sendable.push_back(number);

  const std::optional<MessageName> message = true_name(kNobody, *pending.body());
  if (!message) return;
  MessageAccepted accepted;
  accepted.life = message->life;
  accepted.number = message->number;
  accepted.to = to;
  out.emit(std::move(accepted));
}

/// Without the floor, each dead letter would leave a hole in the stored numbers for ever.
void ReliableLayer::store_floor(AgentId from, Incoming& incoming, std::uint64_t floor) {
  if (floor <= incoming.stored_floor) return;
  incoming.stored_floor = floor;
  journal_->changes().ranges.push_back({StoredSet::received, from, 0, incoming.epoch, 1, floor});
}

/// Does the work of hand_over() for a durable layer.
bool ReliableLayer::hand_over_durably(const View& view, const Place& place, const RecordPtr& body, Outbox& out) {
  const auto [from, sequence] = place;
  // An ordering layer must record its position first, so it defers the delivery of its messages itself.
  if (journal_->policy().record == RecordAt::before_step && (!ordered_ || body->as<BulkEnvelope>())) {
    report_risk(from, *body, out);
    journal_->after_sync().deliveries.emplace_back(from, body);
  } else {
    forward(view, Message{from, body}, out);
  }
  if (std::exchange(declined_, false)) return false;

  const std::uint64_t epoch = incoming_.find(index(from))->epoch;
  journal_->changes().ranges.push_back({StoredSet::received, from, 0, epoch, sequence, sequence + 1});
  if (held_.contains(place)) journal_->changes().held.push_back({.peer = from, .sequence = sequence, .body = body});
  return true;
}

/// Takes a message that the agent sends to itself. Returns false if it is not meant for the journal.
bool ReliableLayer::store_for_order(AgentId self, const RecordPtr& body, Outbox& out) {
  if (const auto* position = body->as<DeliveryPosition>()) {
    journal_->changes().ranges.push_back(position->range);
    return true;
  }

  const auto* deferred = body->as<DeliveryDeferred>();
  if (!deferred) return false;
  report_risk(deferred->from, *deferred->message, out);
  journal_->after_sync().deliveries.emplace_back(self, body);
  return true;
}

/// Handles the Start of the first process and of each later one.
void ReliableLayer::recover(const View& view, std::span<const RecordPtr> records, Outbox& out) {
  const auto start = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
  const DeliveryPolicy& policy = journal_->policy();
  journal_->recover(records, start);
  epoch_ = journal_->epoch();
  // A receiver that acknowledges early may have forgotten messages. Its senders must then tell it where to continue.
  life_ = policy.acknowledge == AcknowledgeAt::before_sync ? start : epoch_;
  if (!records.empty()) restarted_ = view.now;

  const std::vector<StoredRange> ranges = journal_->ranges();
  for (const StoredRange& range : ranges) {
    if (range.set == StoredSet::submitted) restore_outbox(range);
    if (range.set == StoredSet::received) restore_receipts(range);
    if (range.set == StoredSet::dead) dead_letters_->add(range);
  }

  if (policy.order != DeliveryOrder::none) {
    DeliveryResumed resumed;
    resumed.epoch = epoch_;
    resumed.defers = policy.record == RecordAt::before_step;
    resumed.ranges = ranges;
    forward(view, Message{view.self, share(std::move(resumed))}, out);
    greet_order(view, out);
  }
  forward(view, Start{}, out);

  for (const RecordPtr& started : journal_->unfinished_handlers()) {
    const RecordPtr& delivery = started->as<HandlerStarted>()->delivery;
    if (delivery && policy.record == RecordAt::after_step) out.put(Emit{delivery});
    forward(view, Message{view.self, started}, out);
  }
  for (const auto& [place, copy] : journal_->inbox()) hand_over(view, place, copy.body, out);

  // The ordering layer may have lost declarations that it had not sent yet, so it declares all gaps again.
  for (const StoredRange& range : ranges)
    if (ordered_ && range.set == StoredSet::submitted)
      forward(view, Message{view.self, forgotten(range.peer, outgoing_to(range.peer))}, out);
  settle(view, kNobody, out);
}

/// Queues the unsettled messages for one receiver. They are sent after the first sync, with a fresh backoff.
void ReliableLayer::restore_outbox(const StoredRange& submitted) {
  const AgentId to = submitted.peer;
  const DeliveryJournal::StoredCopies& outbox = journal_->outbox();
  const auto oldest = outbox.lower_bound({to, 0});
  const bool any = oldest != outbox.end() && oldest->second.peer == to;
  const std::uint64_t first = any ? oldest->second.sequence : submitted.below;

  Outgoing& stream = outgoing_to(to);
  stream.pending.restore(first, submitted.below);
  for (std::uint64_t sequence = first; sequence < submitted.below; sequence++) {
    const auto stored = outbox.find({to, sequence});
    if (stored == outbox.end()) {
      stream.pending.restore_ended();
      continue;
    }

    const RecordPtr& body = stored->second.body;
    stream.pending.submit({body, options_.congestion_control ? departures_.size_of(*body) : 0});
    Pending& pending = stream.pending[sequence];
    pending.token = ledger_.open();
    pending.submitted = stored->second.submitted;
    pending.attempts = stored->second.attempts;
    pending.answered = stored->second.answered;
    accepted_++;
    if (options_.deadline) await(to, stream, sequence, pending.submitted + *options_.deadline);
  }

  journal_->after_sync().sendable.push_back({StoredSet::submitted, to, 0, epoch_, first, submitted.below});
}

void ReliableLayer::restore_receipts(const StoredRange& received) {
  Incoming& incoming = incoming_.get(index(received.peer), [&] {
    return Incoming{received.epoch, {}, {}, DedupWindow(options_.window * kAhead)};
  });
  if (repeats_ == Repeats::suppressed) incoming.window.insert(received.first, received.below);
}

}  // namespace conclave
