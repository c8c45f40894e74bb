#include "protocols/delivery/reliable/journal.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include "core/assert.hpp"
#include "words/delivery/handler_events.hpp"
#include "words/delivery/messages.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {
namespace {

/// The log is compacted when it has this many records more than a snapshot has messages and sets. So it is bounded by
/// the backlog, and each record pays a constant share of the snapshots.
constexpr std::size_t kSpareRecords = 64;

bool is_of_handler(const Effect& effect) {
  return emitted_as<HandlerStarted>(effect) || emitted_as<HandlerReturned>(effect);
}

/// A best-effort message is not stored, so its delivery is no part of a transaction.
bool is_stored_delivery(const Effect& effect) {
  const auto* delivery = emitted_as<MessageReceived>(effect);
  return delivery && !delivery->is_best_effort;
}

/// Removes the events of the handlers that start and return within the step, and gives the others their delivery.
std::vector<Effect> with_waiting_handlers(std::span<const Effect> effects) {
  std::set<std::uint64_t> returning;
  for (const Effect& effect : effects)
    if (const auto* returned = emitted_as<HandlerReturned>(effect)) returning.insert(returned->handler);

  std::vector<Effect> kept;
  RecordPtr delivery;
  for (const Effect& effect : effects) {
    if (is_stored_delivery(effect)) delivery = std::get<Emit>(effect).event;
    const auto* returned = emitted_as<HandlerReturned>(effect);
    if (const auto* started = emitted_as<HandlerStarted>(effect)) {
      HandlerStarted named = *started;
      named.delivery = std::exchange(delivery, nullptr);
      if (returning.erase(named.handler) == 0) kept.emplace_back(Emit{share(std::move(named))});
    } else if (!returned || returning.contains(returned->handler)) {
      kept.push_back(effect);
    }
  }
  return kept;
}

}  // namespace

void DeliveryJournal::recover(std::span<const RecordPtr> records, std::uint64_t start) {
  epoch_ = start;
  recovering_ = !records.empty();
  for (const RecordPtr& record : records) {
    const auto* transaction = record->as<DeliveryTransaction>();
    CONCLAVE_ASSERT(transaction);
    apply(*transaction);
    for (const RecordPtr& event : transaction->events)
      if (!event->as<StoredEvent>()->traced) recovered_events_.push_back(event);
  }
}

void DeliveryJournal::apply(const DeliveryTransaction& transaction) {
  epoch_ = transaction.epoch;
  for (const StoredRange& range : transaction.ranges) apply(range);
  for (const StoredCopy& copy : transaction.accepted) outbox_.insert_or_assign({copy.peer, copy.sequence}, copy);
  for (const StoredCopy& copy : transaction.attempted) {
    const auto stored = outbox_.find({copy.peer, copy.sequence});
    if (stored == outbox_.end()) continue;
    stored->second.attempts = copy.attempts;
    stored->second.answered = copy.answered;
  }
  for (const StoredCopy& copy : transaction.settled) outbox_.erase({copy.peer, copy.sequence});
  for (const StoredCopy& copy : transaction.held) inbox_.insert_or_assign({copy.peer, copy.sequence}, copy);
  for (const StoredCopy& copy : transaction.released) inbox_.erase({copy.peer, copy.sequence});
  for (const RecordPtr& stored : transaction.events) apply_event(stored);
}

void DeliveryJournal::apply_event(const RecordPtr& stored) {
  const Record& event = *stored->as<StoredEvent>()->event;
  if (const auto* started = event.as<HandlerStarted>()) handlers_.emplace(started->handler, stored);
  if (const auto* returned = event.as<HandlerReturned>()) handlers_.erase(returned->handler);
}

std::vector<RecordPtr> DeliveryJournal::unfinished_handlers() const {
  std::vector<RecordPtr> all;
  all.reserve(handlers_.size());
  for (const auto& [number, stored] : handlers_) all.push_back(stored->as<StoredEvent>()->event);
  return all;
}

void DeliveryJournal::apply(const StoredRange& range) {
  if (range.below == 0) {
    sets_.erase({range.set, range.peer, range.lane});
    return;
  }

  Numbers& numbers = sets_[{range.set, range.peer, range.lane}];
  if (range.epoch > numbers.epoch) {
    numbers = {.epoch = range.epoch, .members = {}};
    // A sender that has lost its state will not fill the gaps behind which its messages wait.
    if (range.set == StoredSet::received)
      inbox_.erase(inbox_.lower_bound({range.peer, 0}),
                   inbox_.upper_bound({range.peer, std::numeric_limits<std::uint64_t>::max()}));
  }
  numbers.members.add(range.first, range.below);
}

std::vector<StoredRange> DeliveryJournal::ranges() const {
  std::vector<StoredRange> all;
  for (const auto& entry : sets_) {
    entry.second.members.each([&](std::uint64_t first, std::uint64_t below) {
      const auto& [set, peer, lane] = entry.first;
      all.push_back({set, peer, lane, entry.second.epoch, first, below});
    });
  }
  return all;
}

/// True for an event that states something which a power failure before the sync would undo.
bool DeliveryJournal::is_transactional(const Effect& effect) const {
  if (is_stored_delivery(effect)) return policy_.record == RecordAt::with_step;
  if (is_of_handler(effect)) return policy_.record != RecordAt::before_step;
  return emitted_as<MessageAccepted>(effect) || emitted_as<MessageSettled>(effect) || emitted_as<DeadLettered>(effect);
}

/// A message that was recorded before its step is lost unless that step ends.
bool DeliveryJournal::needs_finished_step(const Effect& effect) const {
  return policy_.record == RecordAt::before_step && (is_stored_delivery(effect) || is_of_handler(effect));
}

/// An envelope is sent only after its message is durable. But its floor tells the receiver that earlier messages were
/// given up, which must be durable too.
bool DeliveryJournal::may_overtake_sync(const Record& message) const {
  if (message.as<DeliveryEnvelope>()) return unsynced_give_ups_ == 0;
  const bool acknowledges = message.as<DeliveryAck>() || message.as<DeliveryHeld>();
  return acknowledges && policy_.acknowledge == AcknowledgeAt::before_sync;
}

void DeliveryJournal::commit(const View& view, const Outbox& step, WorkKey key, Outbox& out) {
  std::span<const Effect> effects = step.effects();
  std::vector<Effect> filtered;
  if (std::ranges::any_of(effects, is_of_handler)) effects = filtered = with_waiting_handlers(effects);

  bool gives_up = false;
  for (const Effect& effect : effects) {
    if (!is_transactional(effect)) continue;
    StoredEvent stored;
    stored.event = std::get<Emit>(effect).event;
    gives_up = gives_up || stored.event->as<DeadLettered>();
    const auto* delivery = stored.event->as<MessageReceived>();
    if (delivery && policy_.acknowledge == AcknowledgeAt::before_sync)
      out.emit(MessageAtRisk{.message = delivery->message});
    changes_.events.push_back(share(std::move(stored)));
  }

  Disk disk(view, out);
  write(disk, key, gives_up);
  out.spend(step.spent());

  for (const Effect& effect : effects) {
    const auto* send = std::get_if<Send>(&effect);
    if (send && may_overtake_sync(*send->body))
      disk.send_unheld(send->to, send->body);
    else if (needs_finished_step(effect))
      disk.emit_with_writes(std::get<Emit>(effect).event);
    else if (!is_transactional(effect))
      out.put(effect);
  }
}

/// Attempts and acknowledged messages wait for a later sync, because losing them only causes a retransmission.
void DeliveryJournal::write(Disk& disk, WorkKey key, bool gives_up) {
  const bool needs_sync = std::exchange(recovering_, false) || !changes_.ranges.empty() || !changes_.events.empty();
  if (!needs_sync && changes_.attempted.empty() && changes_.settled.empty() && changes_.released.empty()) return;

  changes_.epoch = epoch_;
  const auto transaction = share(std::exchange(changes_, DeliveryTransaction()));
  apply(*transaction);
  disk.write(RecordPtr(transaction));

  if (needs_sync) {
    Unsynced waiting{std::exchange(recovered_events_, {}), std::exchange(after_sync_, {}), gives_up};
    waiting.events.insert(waiting.events.end(), transaction->events.begin(), transaction->events.end());
    unsynced_.push_back(std::move(waiting));
    unsynced_give_ups_ += gives_up ? 1 : 0;
  }

  compact_if_long(disk);
  if (!needs_sync) return;
  disk.barrier();
  disk.sync(key);
}

void DeliveryJournal::compact_if_long(Disk& disk) {
  const std::size_t entries = outbox_.size() + inbox_.size() + sets_.size() + handlers_.size() + unsynced_.size();
  if (disk.records() <= entries + kSpareRecords) return;

  DeliveryTransaction snapshot;
  snapshot.epoch = epoch_;
  snapshot.ranges = ranges();
  for (const auto& [place, copy] : outbox_) snapshot.accepted.push_back(copy);
  for (const auto& [place, copy] : inbox_) snapshot.held.push_back(copy);
  for (const auto& [number, stored] : handlers_)
    // The other events follow from `unsynced_`.
    if (stored->as<StoredEvent>()->traced) snapshot.events.push_back(stored);
  for (const Unsynced& waiting : unsynced_)
    snapshot.events.insert(snapshot.events.end(), waiting.events.begin(), waiting.events.end());
  disk.compact({share(std::move(snapshot))});
}

DeliveryJournal::Continuation DeliveryJournal::on_synced(Outbox& out) {
  CONCLAVE_ASSERT(!unsynced_.empty());
  Unsynced synced = std::move(unsynced_.front());
  unsynced_.pop_front();
  unsynced_give_ups_ -= synced.gives_up ? 1 : 0;

  for (const RecordPtr& record : synced.events) {
    const auto* stored = record->as<StoredEvent>();
    stored->traced = true;
    out.put(Emit{stored->event});
  }
  return std::move(synced.continuation);
}

}  // namespace conclave
