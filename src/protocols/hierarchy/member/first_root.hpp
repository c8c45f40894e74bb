// Chooses the elector that starts as the root.
#pragma once

#include "protocols/hierarchy/member/member_options.hpp"

namespace conclave {

/// A root computes nothing, so the elector with the weakest host starts if the electors are otherwise alike. In any
/// other case, and with a chart, member 0 starts. Every member gets the same answer.
AgentId first_root(const MemberOptions& options, const Deployment& deployment);

}  // namespace conclave
