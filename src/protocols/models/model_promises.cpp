// What the providers and the clients of models promise, and which groups a caller can address.

#include "core/addressed_groups.hpp"
#include "core/group_stack.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_provider_protocol(const ComponentInfo& protocol) {
  return protocol.name == "model_provider";
}

/// Each attempt of each turn can time out at each provider.
Duration longest_conversation(const Value& options, std::uint32_t) {
  const Value* caller = options.find("caller");
  const Value* fallbacks = caller ? caller->find("fallbacks") : nullptr;
  const Duration attempt = option_in<Duration>(caller, "timeout").value_or(Duration()) +
                           option_in<Duration>(caller, "backoff_cap").value_or(Duration());
  const std::uint64_t attempts =
      (1 + option_in<std::uint64_t>(caller, "retries").value_or(0)) * (1 + (fallbacks ? fallbacks->items.size() : 0));
  return repeated(repeated(attempt, attempts), option_in<std::uint64_t>(options.find("calls"), "turns").value_or(1));
}

const bool registered =
    declare_promises("model_provider", {.checks = "model_accounting, model_limits, model_budgets"}) &&
    declare_promises("model_client", {.checks = "model_progress",
                                      .timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap",
                                      .longest_bound = longest_conversation}) &&
    declare_promises("vote_requester",
                     {.checks = "result_support",
                      .timers = "deadline, caller.timeout, caller.backoff_cap, caller.retry_after_cap",
                      .longest_bound = longest_conversation}) &&
    declare_promises("model_voter", {.timers = "caller.timeout, caller.backoff_cap, caller.retry_after_cap"}) &&
    declare_address_option({"provider", "provider", is_provider_protocol});

}  // namespace
}  // namespace conclave
