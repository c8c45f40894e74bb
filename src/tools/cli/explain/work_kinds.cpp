#include "tools/cli/explain/work_kinds.hpp"

namespace conclave {

namespace {

constexpr WorkKindMeaning kWorkKindMeanings[] = {
    {"requests", "a request of an honest client", "it is sent", "the client accepts the result", ""},
    {"broadcasts", "a broadcast of an honest origin", "it is sent",
     "the last delivery, if every honest agent has it or is excused", ""},
    {"auctioned_tasks", "a task of an auctioneer", "the first call for bids", "it is closed as done",
     "it is closed otherwise"},
    {"bundle_tasks", "a task of a CBBA group", "its holder begins it", "its first execution ends",
     "nobody takes it, or its holder fails"},
    {"jobs", "a job", "a task starts", "the owner has the result", "the result has a failed task"},
    {"job_tasks", "a task of a job, with all its attempts", "its first execution", "a root settles it as done",
     "a root gives it up"},
    {"messages", "a copy of a message between honest agents", "its submission", "its first receipt",
     "it is given up and never received"},
    {"gossip_messages", "a message of an honest origin", "its publication", "all live receivers have it",
     "its origin was down, or nobody has received it for 10 s and for as long as it had been spreading"},
    {"detections", "a failure of a member", "the failure", "all live members list it as dead", ""},
    {"rejoins", "a live member that is listed as dead", "its restart or false death", "no live member lists it", ""},
    {"model_requests", "a task of a `model_client` or a Python agent", "its first answered call is sent",
     "the agent takes its result", "the agent abandons it"},
    {"polls", "a vote on one task", "it is opened", "it has a result, or the voters disagree",
     "votes or tallies are missing"},
    {"transactions", "a request of a client with `bundle`, or of a Mysticeti validator",
     "its bundle is sealed, or in a stored block", "its agent has the bundle's result", "it is refused"},
    {"member_changes", "a change of members", "one of its stages is used or decided",
     "its configuration is decided and in use", ""},
    {"operations", "an operation of a Maelstrom client or a history", "its invocation", "a regular answer",
     "an error or a timeout"},
    {"tasks", "one execution of a job's task", "", "it finishes first",
     "it finishes later, or loses its member or its job"},
    {"bundles", "the bidding of one CBBA agent", "", "it first regards its bundle as agreed", ""},
    {"gossip_receipts", "a message for one live receiver", "", "its first receipt", "its message fails"},
    {"suspicions", "one member's suspicion of another", "", "a declaration of death", "a refutation"},
    {"conversations", "a sequence of model calls", "", "its last reply", "a failed call, or its cancellation"},
};

}  // namespace

std::span<const WorkKindMeaning> work_kind_meanings() {
  return kWorkKindMeanings;
}

}  // namespace conclave
