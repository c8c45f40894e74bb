// Shares links between messages and SimGrid's flows. Messages have priority, and are never delayed by a flow. Flows get
// the bandwidth that remains after the messages and after any limits on the agents' links.
//
// SimGrid divides a link's bandwidth among its flows, so this class lowers that bandwidth by a reservation for
// messages. For each slice of time, the reservation is the sum of:
// - the bytes that messages have used beyond the earlier reservations
// - the messages that are already in flight
// - the unexpected traffic of the previous slice, as a forecast
// Over a few slices, messages and flows together get exactly the link's bandwidth. Slices are short when a flow has
// just begun, and grow with its age.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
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
  /// by which the simulation's FlowMeter knows the links.
  Places take(const std::vector<simgrid::s4u::Link*>& route, const StartFlow& flow, Duration latency, Time now);
  void give_back(const Places& places);
  /// Applies the bandwidth limits of the agents' links after they have changed.
  void hold_to_limits(Time now);
  /// Records a bandwidth that SimGrid has changed according to a profile.
  void note_bandwidth(const simgrid::s4u::Link& changed, Time now);

  /// When the next slice ends; kNever if none does.
  Time next_look() const { return looks_.empty() ? kNever : looks_.begin()->first; }
  /// Starts a new slice on each link whose slice has ended. Returns true if tell() must be called at this instant.
  bool look(Time now);
  /// Until the next tell(), SimGrid sees these links without limits and messages.
  void show_own_bandwidths(const Places& places);
  /// Passes the changed bandwidths to SimGrid. Requires that SimGrid's clock has reached the current time.
  void tell();

 private:
  struct Link {
    simgrid::s4u::Link* link;
    double own;      ///< the link's bandwidth in bytes/s, without limits and messages
    double limited;  ///< the lowest limit of an agent on `hosts`, in bytes/s
    /// The hosts that use this link as their access link. A direct link has two.
    std::set<std::uint32_t> hosts{};
    std::vector<LinkTraffic*> messages{};  ///< the counters of the messages on this link
    std::uint32_t flows = 0;
    double left_out = 0;  ///< the bandwidth in bytes/s that is reserved for messages
    bool told = true;
    bool is_trunk = false;  ///< True if a whole route table lists it as a trunk.

    Time begun{};           ///< when the newest flow began
    Duration latency{};     ///< the longest latency of the flows since the link was last without one
    Duration shortest{};    ///< the lower bound on the target length of a slice, from the newest flow
    Time since{}, until{};  ///< the current slice
    double carried = 0;     ///< the bytes of messages up to `since`
    double foreseen = 0;    ///< the rate in this slice of the messages that were in flight at `since`, in bytes/s
    double unforeseen = 0;  ///< the rate by which messages exceeded `foreseen` in the previous slice, in bytes/s
    double owed = 0;        ///< bytes that messages have used beyond the reservations

    /// The present rate in bytes/s, which messages and flows share.
    double capacity() const { return std::min(own, limited); }
  };

  std::uint32_t place_of(simgrid::s4u::Link& link);
  Places places_of(const std::vector<simgrid::s4u::Link*>& route);
  void add_end(Link& link, std::uint32_t host, bool sends);
  void find_trunk(Link& link) const;
  void limit(std::uint32_t place, Time now);
  double backlog(const Link& link, Time now) const;
  double overlap_of_arrivals(const Link& link, std::uint32_t host, Time now) const;
  void begin(std::uint32_t place, Time now);
  void slice(std::uint32_t place, Time now);
  void want_told(std::uint32_t place);

  Simulation& simulation_;
  std::vector<std::vector<AgentId>> agents_;  ///< the agents on each host; empty if no bandwidth ever needs adjusting
  std::vector<Link> links_;                   ///< every link that a flow has used
  std::map<std::string, std::uint32_t> places_;
  std::set<std::pair<Time, std::uint32_t>> looks_;  ///< the end of each current slice, and its link
  std::vector<std::uint32_t> untold_;
  bool telling_ = false;
};

}  // namespace conclave
