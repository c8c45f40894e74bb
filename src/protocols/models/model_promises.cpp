// What the providers and the clients of models promise, and which groups a caller can address.

#include "core/addressed_groups.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_provider_protocol(const ComponentInfo& protocol) {
  return protocol.name == "model_provider";
}

const bool registered =
    declare_promises("model_provider", {.checks = "model_accounting, model_limits, model_budgets"}) &&
    declare_promises("model_client", {.checks = "model_progress",
                                      .timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap"}) &&
    declare_promises("vote_requester",
                     {.checks = "result_support",
                      .timers = "deadline, caller.timeout, caller.backoff_cap, caller.retry_after_cap"}) &&
    declare_promises("model_voter", {.timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap"}) &&
    declare_address_option({"provider", "provider", is_provider_protocol});

}  // namespace
}  // namespace conclave
