// The speeds that groups give to their hosts with `host_speed`. SimGrid fixes the speed of a host while the platform is
// built, so the agents are placed on the planned hosts beforehand.
#pragma once

#include <map>
#include <string>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

class HostSpeeds {
 public:
  HostSpeeds() = default;
  /// Throws PlatformError if agents with different speeds share a host.
  explicit HostSpeeds(const Scenario& scenario);

  /// The operations per second of one core of the host. `usual` is the platform's speed.
  double of(const std::string& host, ComputeSpeed usual) const;

 private:
  std::map<std::string, ComputeSpeed> by_host_;
};

}  // namespace conclave
