// Applies what a platform file declares about its links beside their routes: loopbacks, and the factors of bandwidth
// and latency. SimGrid itself applies these only to its flows.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "simulator/engine/network/loopbacks.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/platform/profiles.hpp"

namespace conclave {

/// Multiplies all links and their profiles by the file's factors, and resets those for SimGrid's flows. Requires that
/// the engine has loaded the file. Throws PlatformError.
void apply_link_factors(const PlatformFile& file, const simgrid::s4u::Engine& engine, Profiles& profiles);

/// The loopbacks of the hosts on which agents are `placed`. Under the model `message`, it requires that the factors
/// have been applied. Throws PlatformError for a loopback that agents would use, and that a run cannot model.
Loopbacks read_loopbacks(const Scenario& scenario, const Profiles& profiles,
                         const std::vector<simgrid::s4u::Host*>& hosts, const std::vector<std::uint32_t>& placed);

}  // namespace conclave
