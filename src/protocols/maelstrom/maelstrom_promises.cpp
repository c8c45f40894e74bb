// What Maelstrom's workloads require of a program, and which groups their clients can address.

#include "core/groups/addressed_groups.hpp"
#include "core/groups/group_stack.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_program_protocol(const ComponentInfo& protocol) {
  return protocol.traits.external;
}

Duration time_of_final_reads(const Value& options, std::uint32_t) {
  // The longest that the setup and the final reads take, apart from timeouts.
  constexpr Duration kSetupAndReads = std::chrono::seconds(28);
  const auto time = [&options](std::string_view option) {
    return option_in<Duration>(&options, option).value_or(Duration());
  };
  return time("start") + time("time_limit") + time("calm") + 2 * time("timeout") + kSetupAndReads;
}

const bool registered =
    declare_promises("maelstrom", {.checks = "programs"}) &&
    declare_promises(
        "maelstrom_client",
        {.checks = "operations, echoes if workload is echo, unique_ids if workload is unique-ids, set_full if workload "
                   "is broadcast|g-set, counter if workload is g-counter|pn-counter, linearizable if workload is "
                   "lin-kv, logs if workload is kafka, transactions if workload is txn-list-append|txn-rw-register",
         .timers = "timeout",
         .creates_work_until = time_of_final_reads}) &&
    declare_address_option({"nodes", "n", is_program_protocol});

}  // namespace
}  // namespace conclave
