// The links of a hierarchy's members and the routes between them, as an operator knows them: without faults and without
// other traffic. Forecasts follow them, and managers choose workers by them.
#pragma once

#include <cstdint>
#include <vector>

#include "core/estimate.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"

namespace conclave {

class MemberNetwork {
 public:
  /// The two directions of a host's link.
  struct Link {
    Bandwidth upload{0};
    Bandwidth download{0};
  };

  /// An even network without latency.
  MemberNetwork() = default;
  /// Borrows the estimate. `self` is one of the members.
  MemberNetwork(const NetworkEstimate& estimate, AgentRange members, AgentId self);

  /// True if one latency and one bandwidth describe all routes between these nodes.
  bool is_even(const std::vector<OrgNode>& nodes) const;
  /// The link of a member that has declared this machine. `assumed` applies if it has declared no bandwidth.
  Link link_of(const Machine& machine, Bandwidth assumed) const;
  /// Returns the one-way latency between members on different hosts.
  Duration latency(AgentId from, AgentId to) const;
  /// The link that transfers share between two hosts that are this far apart, besides their own. 0 means none.
  Bandwidth core_limit(const Machine& from, const Machine& to, Duration latency) const;

 private:
  /// Null if all latencies are equal.
  const NetworkEstimate* estimate_ = nullptr;
  Duration typical_{};
  Duration worst_{};
  /// The factor by which relays or the model of flows lengthen the latency of a route.
  double stretch_ = 1;
  /// The slowest link of any member, in its slower direction.
  Bandwidth slowest_{0};
  /// The bandwidth towards the members, or 0 if it is no higher than that from them.
  Bandwidth download_{0};
  /// The slowest link between the members' own, or 0 if it is no slower than these.
  Bandwidth core_{0};
};

}  // namespace conclave
