#include "words/consensus/commit_estimate.hpp"

#include <algorithm>
#include <cstdint>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

Duration commit_delay(const Deployment& deployment, std::string_view kind) {
  constexpr std::uint64_t kPhases = 8;  // The message delays of HotStuff, the longest of the consensus protocols.
  constexpr MessageEstimate kSigned{.bytes = 250, .signatures = 1};

  const Value* layer = version_options(deployment.estimate, deployment.group.name, "committed");
  const Value* kinds = layer ? layer->find("messages") : nullptr;
  const Value* client = layer ? layer->find("consensus_client") : nullptr;
  const Value* name = client ? client->find("replicas") : nullptr;
  const Group* replicas = name ? deployment.roster.find(name->text) : nullptr;
  const auto is_kind = [&](const Value& each) { return each.text == kind; };
  if (!kinds || !replicas || std::none_of(kinds->items.begin(), kinds->items.end(), is_kind)) return {};

  const PathEstimate there = deployment.estimate.between(deployment.group.agents, replicas->agents);
  const PathEstimate among = deployment.estimate.between(replicas->agents, replicas->agents);
  return there.broadcast(kSigned) + repeated(among.all_to_all(kSigned), kPhases) + there.reversed().fan_in(kSigned);
}

}  // namespace conclave
