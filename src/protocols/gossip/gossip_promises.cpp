// What dissemination promises, and the timers of its layers.

#include "core/promises.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {
namespace {

Duration time_of_last_publication(const Value& options, std::uint32_t) {
  PublishingPlan plan;
  Diagnostics reported_by_component;
  PublishingPlan::params().read(options, &plan, reported_by_component);
  return plan.messages == 0 ? Duration() : plan.due(plan.messages - 1) - kStartOfRun;
}

// The derived numbers of contacts reach all peers. A smaller number reaches only a share.
const bool registered =
    declare_promises("gossip_peer", {.checks = "coverage if forward_once.fanout is not given and rumour.k is not given",
                                     .creates_work_until = time_of_last_publication}) &&
    declare_promises("push", {.timers = "round, until"}) && declare_promises("pull", {.timers = "round, until"}) &&
    declare_promises("push_pull", {.timers = "round, until"}) &&
    declare_promises("rumour", {.timers = "round, until"}) &&
    declare_promises("gossipsub", {.timers = "heartbeat, iwant_timeout, keep_alive"}) &&
    declare_promises("coded", {.checks = "coded_consistency", .timers = "repair_after"});

}  // namespace
}  // namespace conclave
