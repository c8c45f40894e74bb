// The events that end the units of each kind of work (ledgers/work_ends.hpp).

#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_ends.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/reconfiguration.hpp"
#include "words/delivery/events.hpp"
#include "words/gossip/events.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

namespace {

bool add_consensus_end_rules() {
  add_work_end_rule<RequestCompleted>([](AgentId client, const RequestCompleted& completed) {
    return WorkEndMark{.kind = kRequestsWork, .owner = client, .number = completed.request};
  });
  add_work_end_rule<BroadcastDelivered>([](AgentId, const BroadcastDelivered& delivered) {
    return WorkEndMark{.kind = kBroadcastsWork, .owner = delivered.origin, .number = delivered.number};
  });

  // Each change has two stages, and ends when the second is both decided and in use.
  const auto mark_of_stage = [](AgentId, const auto& record) {
    return record.stage % 2 == 0 ? WorkEndMark{.kind = kMemberChangesWork, .number = record.stage / 2} : WorkEndMark{};
  };
  return add_work_end_rule<ChangeDecided>(mark_of_stage) && add_work_end_rule<StageConfigured>(mark_of_stage);
}

bool add_message_end_rules() {
  add_work_end_rule<MessageReceived>([](AgentId receiver, const MessageReceived& received) {
    return WorkEndMark{kMessagesWork, received.message.author, received.message.number, receiver};
  });
  return add_work_end_rule<GossipReceived>([](AgentId, const GossipReceived& received) {
    return WorkEndMark{.kind = kGossipWork, .owner = received.id.origin, .number = received.id.sequence};
  });
}

bool add_task_end_rules() {
  add_work_end_rule<TaskClosed>([](AgentId auctioneer, const TaskClosed& closed) {
    return WorkEndMark{.kind = kAuctionedWork, .owner = auctioneer, .number = closed.task};
  });
  add_work_end_rule<TaskLeft>([](AgentId worker, const TaskLeft& left) {
    if (left.auctioneer != kNobody || !left.executed) return WorkEndMark{};
    return WorkEndMark{.kind = kBundleWork, .number = left.task, .peer = worker};
  });

  // A job's id has its owner in the upper half. The owner's acceptance ends the tasks that no honest root has settled.
  add_work_end_rule<TaskSettled>([](AgentId, const TaskSettled& settled) {
    const AgentId owner{static_cast<std::uint32_t>(settled.job >> 32)};
    return WorkEndMark{"job_tasks", owner, settled.job & UINT32_MAX, settled.worker};
  });
  add_work_end_rule<JobAccepted>([](AgentId owner, const JobAccepted& accepted) {
    return WorkEndMark{"job_tasks", owner, accepted.job & UINT32_MAX, kNobody};
  });
  return add_work_end_rule<JobAccepted>([](AgentId owner, const JobAccepted& accepted) {
    return WorkEndMark{.kind = kJobsWork, .owner = owner, .number = accepted.job & UINT32_MAX};
  });
}

const bool registered = add_consensus_end_rules() && add_message_end_rules() && add_task_end_rules();

}  // namespace

}  // namespace conclave
