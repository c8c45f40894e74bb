#include "protocols/delivery/causal/causal_options.hpp"

#include "core/roster.hpp"
#include "core/setting_scope.hpp"
#include "protocols/delivery/layer_estimate.hpp"

namespace conclave {
namespace {

/// A full matrix among this many agents has 20 kB.
constexpr std::uint32_t kMatrixAgentsMax = 32;

bool uses_acknowledgements(const SettingScope& scope) {
  if (scope.holds("algorithm is given")) return scope.holds("algorithm is acknowledged");
  std::uint64_t agents = 0;
  for (const Value* group : scope.groups())
    if (SettingScope(*group).holds("stack is causal|conversations")) agents += std::stoull(group->find("count")->text);
  return agents > kMatrixAgentsMax;
}

}  // namespace

const ParamTable& CausalOptions::params() {
  static const auto table =
      Params<CausalOptions>()
          .add("buffer", &CausalOptions::buffer,
               "maximum number of messages buffered until their causes arrive; further ones are refused and sent "
               "again. Also the maximum number that wait for permits; further ones are given up",
               {.least = 1, .most = 1u << 20})
          .add("again", &CausalOptions::again,
               "wait before an undelivered notice of a given-up message is repeated, or a sender is asked about a "
               "missing message; questions back off. If not given, it is raised to two round trips",
               {.least = Duration(1)})
          .add("algorithm", &CausalOptions::algorithm,
               "matrix: headers count the unicasts of every pair, and messages leave at once; acknowledged: headers "
               "are bounded, and a message leaves when the unicasts of others that precede it are acknowledged. If not "
               "given: matrix for up to 32 agents with this layer, otherwise acknowledged")
          .add("patience", &CausalOptions::patience,
               "with `acknowledged`: the longest wait for an acknowledgement; a unicast that takes longer is named in "
               "headers until it is delivered. If not given, it is raised to 8 round trips",
               {.least = Duration(1)})
          .only_if("the algorithm is `acknowledged`", uses_acknowledgements)
          .add("dependencies", &CausalOptions::dependencies,
               "with `acknowledged`: maximum number of the sender's unacknowledged unicasts that a header lists. If "
               "there are more, a multicast waits, and the receiver of a unicast waits for the permit without a limit",
               {.most = 65'536})
          .only_if("the algorithm is `acknowledged`", uses_acknowledgements);
  return table;
}

void CausalOptions::derive(const Deployment& deployment, Derivation& derivation) {
  derive_again(again, deployment, derivation);
  if (!algorithm) algorithm = default_causal_algorithm(deployment);
  if (algorithm == CausalAlgorithm::matrix) return;
  const LayerEstimate estimate(deployment);
  derivation.at_least("patience", patience, repeated(estimate.round_trip_behind(1), 8), estimate.round_trip(),
                      "an acknowledgement takes that long, so every unicast is added to the headers");
}

std::vector<AgentRange> causal_groups(const Deployment& deployment) {
  const bool direct = deployment.estimate.options(deployment.group.name, "causal") != nullptr;
  std::vector<AgentRange> groups;
  for (const Group& group : deployment.roster.groups())
    if (group.name == deployment.group.name ||
        deployment.estimate.options(group.name, direct ? "causal" : "conversations"))
      groups.push_back(group.agents);
  return groups;
}

CausalAlgorithm default_causal_algorithm(const Deployment& deployment) {
  std::uint64_t agents = 0;
  for (const AgentRange group : causal_groups(deployment)) agents += group.count;
  return agents <= kMatrixAgentsMax ? CausalAlgorithm::matrix : CausalAlgorithm::acknowledged;
}

}  // namespace conclave
