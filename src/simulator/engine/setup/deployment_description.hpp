// The part of a scenario that an operator knows before the run. Derived options come only from this description, so
// they cannot depend on an event: a behaviour, an outage, a link fault that begins or ends, or `heal_at`.
//
// Otherwise a protocol would be tuned to the faults that test it. A link fault that holds from the start and never ends
// is the exception, because an operator could measure it. Replicas and clients react to all other faults by observing
// their transport.
#pragma once

#include <vector>

#include "simulator/scenario/faults/link_loss.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct DeploymentDescription {
  /// Borrows the scenario.
  explicit DeploymentDescription(const Scenario& scenario)
      : roster(scenario.roster),
        groups(scenario.groups),
        platform(scenario.platform),
        network(scenario.network),
        crypto(scenario.crypto),
        processors(scenario.processors) {
    for (const LinkFault& fault : scenario.link_faults)
      if (is_permanent(fault)) permanent_faults.push_back(&fault);
  }

  const Roster& roster;
  const std::vector<GroupSection>& groups;
  const Platform& platform;
  const NetworkSection& network;
  const CryptoSection& crypto;
  ProcessorSharing processors;
  std::vector<const LinkFault*> permanent_faults;
};

}  // namespace conclave
