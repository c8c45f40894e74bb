// Links that SimGrid's flows take. Messages go first there, as if no flow were: what they carry is taken from what the
// flows get, and so is what limits of agents' links say.
//
// SimGrid shares a link among flows by its bandwidth. So that is lowered by what messages need, for one slice of time
// after the other: by what they have had more than was left to them, by what is on its way, and by as much again as
// came unforeseen in the slice before. Over a few slices messages and flows together get what the link has, no more and
// no less. Slices are short when a flow has just begun, and grow with its age.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/simulation.hpp"

namespace simgrid::s4u {
class Link;
}  // namespace simgrid::s4u

namespace conclave {

class FlowLinks {
 public:
  using Places = std::vector<std::uint32_t>;

  explicit FlowLinks(Simulation& simulation);

  /// A flow begins now. Its links are to be given back when it ends.
  Places take(const std::vector<simgrid::s4u::Link*>& route, const StartFlow& flow, Time now);
  void give_back(const Places& places);
  /// Limits of agents' links have changed.
  void hold_to_limits(Time now);
  /// SimGrid has changed a bandwidth, as a profile says.
  void note_bandwidth(const simgrid::s4u::Link& changed);

  /// When the next slice ends; kNever if none does.
  Time next_look() const { return looks_.empty() ? kNever : looks_.begin()->first; }
  /// Goes on to the next slice where one has ended. True if SimGrid is to be told something at this instant.
  bool look(Time now);
  /// Until the next tell(), SimGrid sees these links without limits and messages.
  void show_own_bandwidths(const Places& places);
  /// Tells SimGrid, whose clock must be there.
  void tell();

 private:
  struct Link {
    simgrid::s4u::Link* link;
    double own;                            ///< bytes/s, without limits and messages
    double limited;                        ///< bytes/s, by the limits of the agents on `hosts`
    std::set<std::uint32_t> hosts{};       ///< whose access link it is: both, where it lies between two
    std::vector<LinkTraffic*> messages{};  ///< that take it, too
    std::uint32_t flows = 0;
    double left_out = 0;  ///< bytes/s that flows do without
    bool told = true;

    Time begun{};           ///< when the latest flow did
    Duration shortest{};    ///< slice, for that one
    Time since{}, until{};  ///< the slice
    double carried = 0;     ///< bytes of messages up to `since`
    double foreseen = 0;    ///< bytes/s of them in the slice, as far as they were on their way at `since`
    double unforeseen = 0;  ///< bytes/s that came on top in the slice before
    double owed = 0;        ///< bytes that messages had and flows did not do without
  };

  std::uint32_t place_of(simgrid::s4u::Link& link);
  void add_end(Link& link, std::uint32_t host, bool sends);
  void find_trunk(Link& link) const;
  void limit(Link& link, Time now) const;
  double backlog(const Link& link, Time now) const;
  void begin(Link& link, Time now) const;
  void slice(std::uint32_t place, Time now);
  void want_told(std::uint32_t place);

  Simulation& simulation_;
  std::vector<std::vector<AgentId>> agents_;  ///< by host; empty if SimGrid need not be told anything
  std::vector<Link> links_;                   ///< that flows have taken
  std::map<std::string, std::uint32_t> places_;
  std::set<std::pair<Time, std::uint32_t>> looks_;  ///< by `until`
  std::vector<std::uint32_t> untold_;
  bool telling_ = false;
};

}  // namespace conclave
