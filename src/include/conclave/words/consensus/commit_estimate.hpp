// The delay that the `committed` layer adds to a message, for protocols that derive their timers below that layer.
#pragma once

#include <string_view>

#include "core/component.hpp"
#include "core/time.hpp"

namespace conclave {

/// The time that replicas need to agree on a message of this kind from the deployment's group, without faults.
/// Zero if the group has no `committed` layer or the layer does not list the kind.
Duration commit_delay(const Deployment& deployment, std::string_view kind);

}  // namespace conclave
