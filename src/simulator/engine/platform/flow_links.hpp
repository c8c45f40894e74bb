// The links that SimGrid's flows use, with the limits that `bandwidth` faults put on them.
//
// Such a fault limits each link of its host separately. Flows have no queue, and a rule that loses a flow loses its
// whole message.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulator/engine/simulation.hpp"
#include "simulator/engine/world_request.hpp"

namespace simgrid::s4u {
class Link;
}  // namespace simgrid::s4u

namespace conclave {

class FlowLinks {
 public:
  using Places = std::vector<std::uint32_t>;

  explicit FlowLinks(Simulation& simulation);

  /// Registers a flow that begins now. Pass the result to give_back() when the flow ends. It has the numbers
  /// by which the simulation's FlowMeter knows the links. Throws PlatformError if a limit cannot apply to one of them.
  Places take(const std::vector<simgrid::s4u::Link*>& route, const StartFlow& flow, Time now);
  void give_back(const Places& places);
  /// Applies the bandwidth limits of the agents' links after they have changed.
  void hold_to_limits(Time now);
  /// Records a bandwidth that SimGrid has changed according to a profile.
  void note_bandwidth(const simgrid::s4u::Link& changed, Time now);

  /// Until the next tell(), SimGrid sees these links without limits.
  void show_own_bandwidths(const Places& places);
  /// Passes the changed bandwidths to SimGrid. Requires that SimGrid's clock has reached the current time.
  void tell();

 private:
  struct Link {
    simgrid::s4u::Link* link;
    double own;      ///< the link's bandwidth in bytes/s, without limits
    double limited;  ///< the lowest limit of an agent on `hosts`, in bytes/s
    /// The hosts that use this link as their access link. A direct link has two.
    std::set<std::uint32_t> hosts{};
    std::uint32_t flows = 0;
    bool told = true;
    bool is_trunk = false;  ///< True if a whole route table lists it as a trunk.

    /// The present rate in bytes/s.
    double capacity() const { return std::min(own, limited); }
  };

  std::uint32_t place_of(simgrid::s4u::Link& link);
  Places places_of(const std::vector<simgrid::s4u::Link*>& route);
  void limit(std::uint32_t place, Time now);
  void want_told(std::uint32_t place);

  Simulation& simulation_;
  std::vector<std::vector<AgentId>> agents_;  ///< the agents on each host; empty if no bandwidth ever needs adjusting
  std::vector<Link> links_;                   ///< every link that a flow has used
  std::map<std::string, std::uint32_t> places_;
  std::vector<std::uint32_t> untold_;
  bool telling_ = false;
};

}  // namespace conclave
