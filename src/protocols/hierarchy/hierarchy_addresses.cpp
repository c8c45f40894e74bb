// Declares which groups the owner of a job can address.

#include "core/groups/addressed_groups.hpp"

namespace conclave {
namespace {

bool is_member_protocol(const ComponentInfo& protocol) {
  return protocol.name == ProtocolCatalog::built_in_name("hierarchy_member");
}

const bool registered = declare_address_option({"members", "member", is_member_protocol});

}  // namespace
}  // namespace conclave
