// Declares the groups that an auctioneer can address.

#include "core/groups/addressed_groups.hpp"
#include "core/variants.hpp"

namespace conclave {
namespace {

bool is_bidder_protocol(const ComponentInfo& protocol) {
  return is_version_of(protocol.name, "bidder");
}

const bool registered = declare_address_option({"bidders", "bidder", is_bidder_protocol});

}  // namespace
}  // namespace conclave
