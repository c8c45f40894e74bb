// The defaults that the built-in dissemination layers compute in their constructors. Users copy those layers, which
// therefore cannot use the private list. tests/cli/sweeps/sweep_settings_test.py requires that both agree.

#include "core/options/agent_defaults.hpp"

#include <algorithm>

#include "core/options/quantity.hpp"
#include "protocols/gossip/peers.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {
namespace {

std::uint32_t default_contacts(const Value&, const Deployment& deployment) {
  return GossipSizing(deployment).contacts_from(GossipPeers(deployment).size());
}

std::uint32_t default_rumour_rounds(const Value& options, const Deployment& deployment) {
  constexpr std::uint32_t kRumourRoundsPerContact = 8;
  const Value* stated = options.find("k");
  const auto persistence =
      static_cast<std::uint32_t>(stated ? parse_quantity(stated->text).value_or(Quantity()).steps : 0);
  return kRumourRoundsPerContact * std::max(persistence, default_contacts(options, deployment));
}

bool declare_agent_defaults() {
  constexpr AgentDefault kDefaults[] = {
      {"forward_once", "fanout", default_contacts},
      {"push", "rounds", default_contacts},
      {"rumour", "k", default_contacts},
      {"rumour", "rounds", default_rumour_rounds},
  };
  for (const AgentDefault& each : kDefaults) agent_defaults().push_back(each);
  return true;
}

const bool are_agent_defaults_declared = declare_agent_defaults();

}  // namespace
}  // namespace conclave
