// What the delivery layers promise. Their checkers see only the messages of `traffic` and `witness`.

#include "core/promises.hpp"

namespace conclave {
namespace {

const bool registered =
    declare_promises("traffic", {.checks = "delivery_integrity", .timers = "poisson, asks"}) &&
    declare_promises("witness", {.checks = "delivery_integrity"}) &&
    declare_promises("at_most_once", {.checks = "no_duplication if stack is traffic|witness"}) &&
    declare_promises("at_least_once",
                     {.checks = "conservation if stack is traffic|witness, bounded_buffers if stack is "
                                "traffic|witness, sender_belief if confirm is true and stack is traffic|witness",
                      .timers = "timeout, cap"}) &&
    declare_promises(
        "exactly_once",
        {.checks =
             "no_duplication if stack is traffic|witness, conservation if stack is traffic|witness, bounded_buffers if "
             "stack is traffic|witness, sender_belief if confirm is true and stack is traffic|witness",
         .timers = "timeout, cap"}) &&
    declare_promises("fifo", {.checks = "fifo_order if stack is traffic|witness", .timers = "patience, retry"}) &&
    declare_promises("per_key", {.checks = "key_order if stack is traffic|witness", .timers = "patience, retry"}) &&
    declare_promises("dag", {.checks = "dependency_order if stack is traffic|witness", .timers = "again"}) &&
    declare_promises("causal", {.checks = "causal_order if stack is traffic|witness", .timers = "again, patience"}) &&
    declare_promises(
        "conversations",
        {.checks = "fifo_order if orders is strict and stack is traffic|witness, causal_order if orders is causal and "
                   "stack is traffic|witness, key_order if orders is per_key and stack is traffic|witness, "
                   "dependency_order if orders is dependencies and stack is traffic|witness",
         .timers = "again"}) &&
    declare_promises("sequencer", {.checks = "common_order if stack is traffic|witness", .timers = "again"}) &&
    declare_promises("atomic_broadcast",
                     {.checks = "common_order if stack is traffic|witness", .timers = "election_timeout, retry"});

}  // namespace
}  // namespace conclave
