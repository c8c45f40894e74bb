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

/// True if the group orders requests, which it can do with any quorum of its members.
bool has_replicas(const Group& group);

class AccessLimits {
 public:
  /// `placed` gives each agent's host.
  AccessLimits(const DeploymentDescription& deployment, const std::vector<std::string>& host_names,
               const std::vector<std::uint32_t>& placed);

  /// The lowest limit on this agent.
  std::optional<Bandwidth> on(AgentId id) const;
  /// The limit on the slowest member that the group needs. Replicas need only their fastest quorum.
  std::optional<Bandwidth> unavoidable(const Group& group) const;

 private:
  struct Limit {
    Bandwidth bandwidth;
    LinkScope scope;
  };

  std::vector<Limit> limits_;
};

}  // namespace conclave
