// Relates the messages that `traffic` submits to the requests of its workload.
//
// The work ledger asks only for the sizes. The rest is kept for checkers written against earlier releases.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "core/params.hpp"
#include "observe/offer_schedule.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

class TrafficOffers {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | EventKinds{EventKind::requested};

  /// Copies that the workload offered and their sender never submitted.
  struct Unsent {
    std::uint64_t copies = 0;
    /// The copies among them that were offered while the sender was crashed or its host was off.
    std::uint64_t lost = 0;
  };

  explicit TrafficOffers(const RunFacts& facts) : backlog_(facts), senders_(facts.roster.size()) {
    for (const Group& group : facts.roster.groups()) {
      if (traits_of(ProtocolKind::kName, group.protocol).serves != "messages") continue;
      const Value* options = facts.estimate.options(group.name, group.protocol);
      if (!options) continue;

      const Value *named = options->find("to"), *pattern = options->find("pattern"), *burst = options->find("burst");
      const Group* target = named ? facts.roster.find(named->text) : nullptr;
      const AgentRange to = (target ? *target : group).agents;
      Diagnostics already_checked;
      const std::uint64_t messages = burst ? ParamType<std::uint32_t>::read(*burst, already_checked).value_or(1) : 1;

      for (const AgentId id : group.agents) {
        const std::uint64_t others = to.count - (to.contains(id) ? 1U : 0U);
        if (others == 0) continue;
        senders_[index(id)] = {.burst = messages, .receivers = pattern && pattern->text == "all" ? others : 1};
      }
    }
  }

  /// Takes the events of kInterests. Returns the start of the latency for the submission of a message, and otherwise
  /// the time of the event.
  Time observe(const Event& event, const FaultTimeline& faults) {
    Sender& sender = senders_[index(event.agent)];
    if (backlog_.observe(event)) sender.owed += sender.burst;
    if (event.kind != EventKind::emitted || sender.owed == 0) return event.time;
    if (is_process_restart(fault_effect(event)))
      sender.owed = sender.burst;  // Only the request of this step can still be served.
    if (!event.record->as<MessageSubmitted>()) return event.time;

    sender.owed--;
    sender.submitted++;
    const Time offered = backlog_.schedule(event.agent).counts_from(backlog_.last(event.agent), event.time);
    return faults.was_down(event.agent, {offered, event.time}) ? event.time : offered;
  }

  /// Both are 0 unless the agent runs `traffic`.
  std::uint64_t messages_per_request(AgentId id) const { return senders_[index(id)].burst; }
  std::uint64_t copies_per_message(AgentId id) const { return senders_[index(id)].receivers; }

  Unsent unsent(AgentId id, const FaultTimeline& faults, Time end) const {
    const Sender& sender = senders_[index(id)];
    const OfferSchedule offers = backlog_.schedule(id);
    const std::uint64_t offered = offers.before(end) * sender.burst;
    const std::uint64_t messages = offered - std::min(offered, sender.submitted);
    const std::uint64_t lost = std::min(messages, offers.lost(faults.downtimes(id), 0, end) * sender.burst);
    return {messages * sender.receivers, lost * sender.receivers};
  }

  std::optional<OfferBacklog::Offer> oldest_waiting(AgentId id, const FaultTimeline& faults, Time end) const {
    return senders_[index(id)].burst > 0 ? backlog_.oldest(id, faults, end) : std::nullopt;
  }

 private:
  struct Sender {
    std::uint64_t burst = 0;      ///< The number of messages for each request.
    std::uint64_t receivers = 0;  ///< The number of receivers of each message.
    std::uint64_t owed = 0;       ///< The messages of the requests that it has taken up, and not submitted yet.
    std::uint64_t submitted = 0;  ///< The messages that it has submitted for requests.
  };

  OfferBacklog backlog_;
  std::vector<Sender> senders_;  ///< The index is the agent's number.
};

}  // namespace conclave
