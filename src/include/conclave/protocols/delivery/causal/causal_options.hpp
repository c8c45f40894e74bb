// The options of the layer `causal`, and the defaults that follow from the deployment.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/derivation.hpp"

namespace conclave {

enum class CausalAlgorithm { matrix, acknowledged, hybrid };
template <>
struct Choices<CausalAlgorithm> {
  static constexpr std::pair<CausalAlgorithm, std::string_view> kNames[] = {
      {CausalAlgorithm::matrix, "matrix"},
      {CausalAlgorithm::acknowledged, "acknowledged"},
      {CausalAlgorithm::hybrid, "hybrid"}};
};

struct CausalOptions {
  std::uint32_t buffer = 65'536;
  Duration again = std::chrono::seconds(1);
  std::optional<CausalAlgorithm> algorithm;
  Duration patience = std::chrono::seconds(1);
  std::uint32_t dependencies = 16;

  static const ParamTable& params();
  void derive(const Deployment& deployment, Derivation& derivation);
};

/// The groups that exchange causal envelopes with this agent's group, that group included.
std::vector<AgentRange> causal_groups(const Deployment& deployment);

CausalAlgorithm default_causal_algorithm(const Deployment& deployment);

/// Sets an absent algorithm to its default. Unless that is the matrix, the first of the groups adds a note.
void derive_causal_algorithm(std::optional<CausalAlgorithm>& algorithm, const Deployment& deployment,
                             Derivation& derivation);

/// The default of `dependencies` with `algorithm: hybrid`.
std::uint32_t hybrid_dependencies(const Deployment& deployment);

}  // namespace conclave
