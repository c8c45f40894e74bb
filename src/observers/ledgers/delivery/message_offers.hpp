// When the messages of `traffic` were offered, and which offered ones were never submitted.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/containers/packed_table.hpp"
#include "core/faults/fault_events.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/delivery/traffic_offers.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

class MessageOffers {
 public:
  /// Borrows the timeline.
  MessageOffers(const RunFacts& facts, const FaultTimeline& faults)
      : roster_(facts.roster), sizes_(facts), offers_(facts, faults), senders_(facts.roster.size()) {}

  /// Takes the events of OfferLog::kInterests, after the timeline has seen them.
  void observe(const Event& event) {
    if (sizes_.messages_per_request(event.agent) == 0) return;
    offers_.observe(event);
    if (event.kind != EventKind::emitted) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) on_submitted(event, *submitted);
  }

  /// The time from the offer to the submission. It is zero for a message that serves no request.
  Duration wait(const MessageName& message) const { return Waits(*this).of(message); }

  /// Gives wait() for many messages, with one search for consecutive ones of an author. It is valid until the next
  /// event.
  class Waits {
   public:
    explicit Waits(const MessageOffers& offers) : offers_(offers) {}
    Duration of(const MessageName& message) { return offers_.waits_.empty() ? Duration::zero() : look_up(message); }

   private:
    [[gnu::noinline]] Duration look_up(const MessageName& message) {
      if (const std::pair<AgentId, std::uint64_t> life(message.author, message.life); life != life_) {
        const auto known = offers_.waits_.find(life);
        table_ = known == offers_.waits_.end() ? nullptr : &known->second;
        life_ = life;
      }
      return table_ ? table_->get(message.number).value_or(Duration::zero()) : Duration::zero();
    }

    const MessageOffers& offers_;
    std::pair<AgentId, std::uint64_t> life_{kNobody, 0};
    const PackedTable<Duration>* table_ = nullptr;
  };

  void each_unsubmitted(Time end, const WorkAccount::Visit& visit) const {
    for (const AgentId id : AgentRange{agent(0), roster_.size()})
      offers_.each_unserved(id, served_, sizes_.messages_per_request(id) * sizes_.copies_per_message(id), end, visit);
  }

 private:
  struct Sender {
    std::uint64_t request = 0;  ///< The latest request that it has served or skipped.
    std::uint64_t owed = 0;     ///< The number of that request's messages that it has yet to submit.
  };

  /// A sender serves the requests that it has taken up in their order. After a pause there can be several.
  void on_submitted(const Event& event, const MessageSubmitted& submitted) {
    Sender& sender = senders_[index(event.agent)];
    while (sender.owed == 0 && offers_.has(event.agent, sender.request + 1)) {
      if (!offers_.taken_up(event.agent, ++sender.request)) continue;
      sender.owed = sizes_.messages_per_request(event.agent);
      served_.add(event.agent, sender.request);
    }

    if (sender.owed == 0) return;
    sender.owed--;
    const Duration waited = event.time - offers_.offered(event.agent, sender.request);
    if (waited <= Duration::zero() || submitted.number == 0) return;
    *waits_[{event.agent, submitted.life}].insert(submitted.number, waited).first = waited;
  }

  const Roster& roster_;
  const TrafficOffers sizes_;
  OfferLog offers_;
  ServedRequests served_;
  std::vector<Sender> senders_;  ///< The index is the agent's number.
  /// The waits of the messages that have waited, by author and life.
  std::map<std::pair<AgentId, std::uint64_t>, PackedTable<Duration>> waits_;
};

}  // namespace conclave
