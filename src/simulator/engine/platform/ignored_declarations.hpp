// Finds the declarations of a platform file that a run does not use.
#pragma once

#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simgrid::s4u {
class Engine;
class Host;
}  // namespace simgrid::s4u

namespace conclave {

/// The declarations that SimGrid cannot be asked about, and the facts of a run that decide which of them apply.
struct DeclarationsInUse {
  /// The clusters that ask for unshared links. They get a note unless SimGrid has built them so.
  std::vector<std::string> fatpipe_clusters;
  /// The hosts whose speed profile would have to slow the handling of inputs.
  std::vector<std::string> ignored_speeds;
  /// The hosts whose messages queue at a fat pipe.
  std::vector<std::string> queued_fat_pipes;
  /// The settings of `<config>` that SimGrid has been given.
  std::vector<std::string> settings;
  FluidModel fluid;
  bool has_messages;
  bool has_flows;
};

/// Notes on disks, further power states, settings, and the properties of hosts and links. `energy` says that wattages
/// are used.
std::vector<Advisory> ignored_declarations(const simgrid::s4u::Engine& engine,
                                           const std::vector<simgrid::s4u::Host*>& hosts, bool energy,
                                           const DeclarationsInUse& declared);

}  // namespace conclave
