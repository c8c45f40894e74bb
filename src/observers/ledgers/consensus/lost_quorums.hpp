// Finds the clients that can never be served again, so that a run without `stop_at` need not wait for their deadlines.
//
// The proof has two parts. The replicas that are down for good leave no quorum, even with all Byzantine ones. And an
// open request was issued after that loss, or not at all, so none of the lost replicas can have voted for it. An
// earlier request proves nothing, because it may be decided and only lack its replies.
//
// Nothing is concluded for a group whose members change, or for clients that read, since reads may need no quorum.
#pragma once

#include <vector>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// Returns the time from which the group's replicas that are not down for good at `now` have been less than a quorum,
/// or kNever if they are one. Requires a group with a QuorumRule and fixed members.
Time quorum_lost_at(const Group& replicas, const FaultTimeline& faults, const NetworkEstimate& estimate, Time now);

/// Returns the groups of clients that have open requests at replicas which can never serve one of them. There are none
/// before the last temporary fault has ended.
std::vector<AgentRange> clients_without_quorum(const WorkAccount::Source& requests, const RunFacts& facts,
                                               const FaultTimeline& faults, Time now);

}  // namespace conclave
