// The time that the network adds to a task in each branch of one manager. Team and the forecast both choose workers by
// it.
//
// On an even network all branches are alike, so only the order's first hop counts. On an uneven one, the order's way to
// the worker and the result's way back both count. A task's expected end is then the arrival of its result, so a
// distant worker neither seems as good as a near one, nor late. A branch of several workers has the mean of their
// routes. In a platform file, the slower direction of a link counts for both.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/root/detail/member_network.hpp"

namespace conclave {

class BranchRoutes {
 public:
  struct Bytes {
    /// The data that the manager's link must send before this order.
    std::uint64_t ahead = 0;
    std::uint64_t input = 0;
    std::uint64_t result = 0;
  };

  /// The network is even at first. `bandwidth` is that of the manager's link.
  BranchRoutes(Duration latency, Bandwidth bandwidth) : latency_(latency), bandwidth_(bandwidth) {}
  /// The manager holds the first of these nodes. Each other node is below it, and follows its parent.
  void reset(const MemberNetwork& network, const std::vector<OrgNode>& nodes);

  /// An agent that heads no branch with workers gets the delay of an even network.
  Duration delay(AgentId head, const Bytes& bytes) const;
  /// No branch with workers has a shorter delay.
  Duration least_delay(const Bytes& bytes) const;
  /// The mean time between two results of a core, if each order must wait for room in the `window`. A task holds its
  /// place there for a whole round trip. Returns zero on an even network, or without a window.
  Duration refill_period(AgentId head, Duration takes, std::uint32_t window) const;

 private:
  struct Route {
    double round_trip_ns = 0;
    double input_byte_ns = 0;
    double result_byte_ns = 0;

    void add(const Route& other, double weight);
  };

  Route hop(const MemberNetwork& network, const OrgNode& manager, const OrgNode& subordinate, bool is_first) const;
  Duration delay_on(const Route& route, const Bytes& bytes) const;

  Duration latency_;
  Bandwidth bandwidth_;
  /// The route of each branch, by its head. Empty on an even network.
  std::map<AgentId, Route> routes_;
  /// The least value of each field among `routes_`.
  Route least_;
};

}  // namespace conclave
