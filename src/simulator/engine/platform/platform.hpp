// The simulated machines: a SimGrid platform, from a file or generated, and the hosts that agents are placed on.
#pragma once

#include <string>
#include <vector>

#include "core/user_error.hpp"
#include "simulator/engine/platform/host_speeds.hpp"
#include "simulator/engine/platform/platform_file.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simgrid::s4u {
class Engine;
class Host;
}  // namespace simgrid::s4u

namespace conclave {

/// The scenario asks for something that its platform does not have; what() says what, for the person who wrote it.
class PlatformError : public UserError {
  using UserError::UserError;
};

/// Builds or loads the platform, and says what of its file was left out. Throws PlatformError, but SimGrid itself
/// aborts on some broken files: see probe_in_child.
std::vector<std::string> build_platform(simgrid::s4u::Engine& engine, const Platform& platform,
                                        KeptProfiles profiles = KeptProfiles::without_states,
                                        const HostSpeeds& speeds = {});

struct HostInZone {
  std::string name;
  std::string zone;
};

/// The hosts that build_platform() creates, in the order of sorted_hosts(). Requires a generated platform or a graph.
std::vector<HostInZone> planned_hosts(const Platform& platform);

/// What of the file's hosts and links changes while time goes on.
ProfileKinds profiles_of(const PlatformFile& platform);

/// The declarations of a file that SimGrid cannot be asked about. It is empty if the file has no cluster and no
/// setting.
PlatformText declarations_in(const PlatformFile& platform);

/// Reads a platform's file and its profiles with read_input(), so that they enter the current InputRecord. Throws
/// InputError.
void record_platform_files(const Platform& platform);

/// All hosts that can run agents, in natural order of their names (`node-2` before `node-10`): SimGrid's own order is
/// that of a hash table.
std::vector<simgrid::s4u::Host*> sorted_hosts(const simgrid::s4u::Engine& engine);

}  // namespace conclave
