// The events by which the recovery test sees that work has begun and ended. It does not rely on the product's work
// ledger.
#pragma once

#include <array>

#include "core/reporting.hpp"
#include "observers/ledgers/gossip/coverage_ledger.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/events.hpp"
#include "words/delivery/events.hpp"
#include "words/hierarchy/job_events.hpp"
#include "words/maelstrom/events.hpp"
#include "words/membership/events.hpp"

namespace conclave {

inline bool track_consensus_work(const Event& event, const Roster& roster, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* issued = record.as<RequestIssued>()) {
    log.begin("requests", {agent, issued->request});
  } else if (const auto* completed = record.as<RequestCompleted>()) {
    log.end("requests", {agent, completed->request});
  } else if (const auto* started = record.as<BroadcastStarted>()) {
    log.begin("broadcasts", {agent, started->number});
  } else if (const auto* delivered = record.as<BroadcastDelivered>()) {  // the first honest agent counts
    if (roster.truthful(event.agent)) log.end("broadcasts", {index(delivered->origin), delivered->number});
  } else {
    return false;
  }
  return true;
}

inline bool track_delivery_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* submitted = record.as<MessageSubmitted>()) {
    submitted->to.each(event.agent, [&](AgentId to) {
      log.begin("messages", {agent, submitted->life, submitted->number, index(to)});
    });
  } else if (const auto* received = record.as<MessageReceived>()) {
    const MessageName& message = received->message;
    log.end("messages", {index(message.author), message.life, message.number, agent});
  } else if (const auto* settled = record.as<MessageSettled>()) {
    if (settled->state != "delivered")
      log.end("messages", {agent, settled->life, settled->number, index(settled->to)}, false);
  } else {
    return false;
  }
  return true;
}

inline bool track_auction_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* opened = record.as<AuctionOpened>()) {
    for (const AuctionTask& task : opened->tasks) log.begin("auctioned_tasks", {agent, task.number});
  } else if (const auto* closed = record.as<TaskClosed>()) {
    log.end("auctioned_tasks", {agent, closed->task}, closed->done);
  } else if (record.as<BundlesBegun>()) {
    log.begin("bundles", {agent});
  } else if (record.as<BundleAgreed>()) {
    log.end("bundles", {agent});
  } else {
    return false;
  }
  return true;
}

inline bool track_hierarchy_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* job = record.as<JobSubmitted>()) {
    log.begin("jobs", {agent, job->job});
  } else if (const auto* accepted = record.as<JobAccepted>()) {
    log.end("jobs", {agent, accepted->job});
  } else if (const auto* finished = record.as<TaskFinished>()) {
    log.completed("tasks", finished->elapsed);
  } else {
    return false;
  }
  return true;
}

inline bool track_gossip_receipts(const Event& event, const Roster& roster, WorkLog& log) {
  const auto key = [](const GossipId& id, AgentId to) {
    return WorkLog::Key{index(id.origin), id.sequence, index(to)};
  };
  if (const auto* published = event.record->as<GossipPublished>()) {
    if (roster.truthful(event.agent))
      each_gossip_receiver(roster, event.agent, published->audience.range(),
                           [&](AgentId to) { log.begin("gossip_receipts", key(published->id, to)); });
  } else if (const auto* received = event.record->as<GossipReceived>()) {
    log.end("gossip_receipts", key(received->id, event.agent));
  } else {
    return false;
  }
  return true;
}

inline bool track_suspicions(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t observer = index(event.agent);
  if (const auto* suspected = record.as<MemberSuspected>()) {
    log.begin("suspicions", {observer, index(suspected->member)});
  } else if (const auto* dead = record.as<MemberDead>()) {
    log.end("suspicions", {observer, index(dead->member)});
  } else if (const auto* alive = record.as<MemberAlive>()) {
    log.end("suspicions", {observer, index(alive->member)}, false);
  } else {
    return false;
  }
  return true;
}

inline bool track_maelstrom_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* asked = record.as<OperationBegun>()) {
    log.begin("operations", {agent, asked->process});
  } else if (const auto* answered = record.as<OperationEnded>()) {
    log.end("operations", {agent, answered->process}, is_completed(*answered));
  } else {
    return false;
  }
  return true;
}

inline constexpr std::array<WorkTracker, 7> kWorkMarks{track_consensus_work, track_delivery_work,   track_auction_work,
                                                       track_hierarchy_work, track_gossip_receipts, track_suspicions,
                                                       track_maelstrom_work};

}  // namespace conclave
