// The places of a member that sells its tasks. It computes nothing, so its own cores would limit the contractors for
// no reason. The workers of a group therefore share as many places as their bidders have, and declare them as cores.
#pragma once

#include "protocols/hierarchy/member/member_options.hpp"

namespace conclave {

/// Returns the profile unchanged unless the member sells its tasks and its group states no `machine`.
Profile with_seller_places(Profile profile, const MemberOptions& options, const Deployment& deployment);

}  // namespace conclave
