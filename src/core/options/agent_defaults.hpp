// Options whose default each agent computes for itself, so that a scenario cannot record it. A sweep lists these
// defaults among the settings of its points, but does not hold them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace conclave {

struct Deployment;
struct Value;

struct AgentDefault {
  std::string_view layer;
  std::string_view option;
  /// Returns the value of the agent `deployment.self`, given the layer's options.
  std::uint32_t (*value)(const Value& options, const Deployment& deployment);
};

/// Add to the list before main().
inline std::vector<AgentDefault>& agent_defaults() {
  static std::vector<AgentDefault> all;
  return all;
}

}  // namespace conclave
