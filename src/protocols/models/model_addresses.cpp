// Which groups the caller of a model can address.

#include "core/groups/addressed_groups.hpp"

namespace conclave {
namespace {

bool is_provider_protocol(const ComponentInfo& protocol) {
  return protocol.name == ProtocolCatalog::built_in_name("model_provider");
}

const bool registered = declare_address_option({"provider", "provider", is_provider_protocol});

}  // namespace
}  // namespace conclave
