// The copies that can no longer arrive: their only transmission was dropped, or reached a receiver that had crashed.
// A drop names a message by the engine's number, so this follows the messages of the senders that never retransmit.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/delivery/single_transmission.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {

class DroppedCopies {
 public:
  /// Borrows the timeline, which must see each event first.
  DroppedCopies(const RunFacts& facts, const FaultTimeline& faults) : faults_(&faults) {
    for (const Group& group : facts.roster.groups())
      if (transmits_once(facts.estimate, group))
        for (const AgentId id : group.agents) in_transit_.try_emplace(id);
  }

  EventKinds interests() const {
    return in_transit_.empty() ? EventKinds{} : EventKinds{EventKind::sent, EventKind::delivered, EventKind::dropped};
  }

  void observe(const Event& event) {
    if (event.kind == EventKind::sent) note_departure(event);
    if (event.kind == EventKind::delivered || event.kind == EventKind::dropped) note_arrival(event);
  }

  /// Requires a copy that has not been received by `end`, and whose sender is truthful.
  bool is_lost(const MessageName& message, AgentId to, Time end) const {
    const auto lost = lost_from_.find({message, to});
    return lost != lost_from_.end() && lost->second <= end;
  }

 private:
  /// A link rule's duplicate can outlast an outage or a crash. A message that a rule drops has no duplicates.
  static constexpr Duration kDuplicateWait = std::chrono::seconds(1);

  struct Transmission {
    std::uint64_t number;  ///< The engine's number of the message.
    MessageName message;
    std::uint32_t receivers;  ///< The number of receivers that it has yet to reach.
  };

  void note_departure(const Event& event) {
    const auto sender = in_transit_.find(event.agent);
    if (sender == in_transit_.end()) return;
    const auto follow = [&](const auto& named) {
      sender->second.push_back({event.message, {event.agent, named.life, named.number}, event.copy + 1});
    };
    const Record* record = event.record.get();
    while (record && !dispatch<TrafficItem, WitnessSeal>(*record, follow)) record = record->enclosed();
  }

  void note_arrival(const Event& event) {
    const auto sender = in_transit_.find(event.peer);
    if (sender == in_transit_.end() || event.copy > 0) return;
    std::deque<Transmission>& sent = sender->second;
    const auto found = std::ranges::lower_bound(sent, event.message, {}, &Transmission::number);
    if (found == sent.end() || found->number != event.message) return;

    if (const Time from = lost_from(event); from != kNever) lost_from_[{found->message, event.agent}] = from;
    found->receivers--;
    while (!sent.empty() && sent.front().receivers == 0) sent.pop_front();
  }

  /// Returns the time from which the copy counts as lost, or kNever if the receiver has the message.
  Time lost_from(const Event& arrival) const {
    const Time now = arrival.time;
    if (arrival.kind == EventKind::delivered)
      return faults_->lost_inputs(arrival.agent, {now, now + Duration(1)}) ? now + kDuplicateWait : kNever;
    const auto reason = static_cast<DropReason>(arrival.amount);
    return reason == DropReason::loss || reason == DropReason::partition ? now : now + kDuplicateWait;
  }

  const FaultTimeline* faults_;
  std::map<AgentId, std::deque<Transmission>> in_transit_;  ///< Each sender's transmissions, in ascending order.
  std::map<std::pair<MessageName, AgentId>, Time> lost_from_;
};

}  // namespace conclave
