// The limits that permanent faults put on the bandwidth of access links.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/roster.hpp"
#include "core/units.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/setup/deployment_description.hpp"

namespace conclave {

class AccessLimits {
 public:
  /// `placed` gives each agent's host.
  AccessLimits(const DeploymentDescription& deployment, const std::vector<std::string>& host_names,
               const std::vector<std::uint32_t>& placed);

  bool empty() const { return limits_.empty(); }

  /// The limit on the slowest member of the group's fastest quorum, or nothing if that quorum has no limit.
  std::optional<Bandwidth> unavoidable(const Group& group) const;

 private:
  struct Limit {
    Bandwidth bandwidth;
    LinkScope scope;
  };

  std::vector<Limit> limits_;
};

}  // namespace conclave
