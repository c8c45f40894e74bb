// Chooses the one agent that keeps a `conclave.models.Account`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/models/caller/caller_options.hpp"

namespace conclave::python {

class AccountKeepers {
 public:
  /// Requires the deployment of a `conclave.models.ModelAgent`.
  explicit AccountKeepers(const Deployment& deployment);

  /// Returns the named agent. Without one, it returns the only provider that the run's ModelAgents can call, or else
  /// the first ModelAgent. Throws UserError if that agent cannot answer this one's claims.
  AgentId keeper(std::optional<AgentId> named, const Roster& roster) const;

 private:
  struct Candidates {
    AgentRange agents;
    std::string obstacle;  ///< why claims do not reach them; empty if they do
  };

  std::vector<Candidates> groups_;  ///< the groups that run a ModelAgent
  std::optional<AgentId> sole_provider_;
};

}  // namespace conclave::python
