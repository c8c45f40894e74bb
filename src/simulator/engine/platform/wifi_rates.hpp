// The rates of Wi-Fi links. SimGrid keeps them to itself and reports one byte per second, so they are taken from the
// platform file.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace simgrid::s4u {
class Engine;
class Link;
}  // namespace simgrid::s4u

namespace conclave {

bool is_wifi(const simgrid::s4u::Link& link);

/// Gives all stations the first rate that their link declares. `declared` has the attribute `bandwidth` of each link.
/// Returns a warning for each Wi-Fi link that is missing there.
std::vector<std::string> attach_stations(const simgrid::s4u::Engine& engine,
                                         const std::map<std::string, std::string>& declared);

/// The present bandwidth of any link in bytes per second. Requires attach_stations().
double nominal_bandwidth(const simgrid::s4u::Link& link);

/// Multiplies the nominal bandwidth of a link.
void scale_bandwidth(simgrid::s4u::Link& link, double factor);

/// True for a Wi-Fi link whose declared rate could not be read.
bool has_unknown_rate(const simgrid::s4u::Link& link);

}  // namespace conclave
