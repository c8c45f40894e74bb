// The lanes of an explanation's diagram. With many agents, those that the text does not mention share lanes.
//
// A lane is grey while its agent is down. In a shared lane, the height of the grey shade is the share of agents that
// are down.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/report/explanations/explanation.hpp"

namespace conclave {

struct DiagramLane {
  std::vector<std::uint32_t> agents;  ///< ascending, of one group and one fault class
  std::string label;
};

/// Returns the lanes in the order of their first agents.
std::vector<DiagramLane> diagram_lanes(const CausalTrace& trace, const Explanation& story);

}  // namespace conclave
