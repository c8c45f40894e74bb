// The group of replicas that serves a client.
#pragma once

#include <string>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

/// The group that the option `replicas` of the clients' protocol names; null if there is none.
inline const Group* replica_group_of(const Group& clients, const RunFacts& facts) {
  if (!traits_of(ProtocolKind::kName, clients.protocol).client) return nullptr;
  const auto name = configured_option<std::string>(facts.estimate, clients, "replicas");
  return name ? facts.roster.find(*name) : nullptr;
}

}  // namespace conclave
