// What a hierarchy promises, and which groups the owner of a job can address.

#include "core/addressed_groups.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_member_protocol(const ComponentInfo& protocol) {
  return protocol.name == "hierarchy_member";
}

const bool registered =
    declare_promises("hierarchy_member", {.checks = "tree, role_holder, capacity, assignment_certificate, supervision",
                                          .timers = "register_for, join_within, timeout, lease, task_timeout"}) &&
    declare_promises("job_owner", {.checks = "completion, job_finality, job_stop", .timers = "retry"}) &&
    declare_address_option({"members", "member", is_member_protocol});

}  // namespace
}  // namespace conclave
