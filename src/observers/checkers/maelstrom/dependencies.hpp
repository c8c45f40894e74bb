// The dependencies between transactions, and cycles among them (Adya, "Weak Consistency", 1999; Kingsbury and Alvaro,
// "Elle", VLDB 2020). An edge from a to b says that b depends on a:
//
//   ww  b wrote what followed a's write       wr  b read what a wrote
//   rw  b overwrote what a read               rt  b began when a had ended
//   process  one process ran a and then b
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "observers/checkers/maelstrom/isolation.hpp"

namespace conclave {

enum class Dependency : std::uint8_t { ww = 1, wr = 2, rw = 4, rt = 8, process = 16 };

struct DependencyEdge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  Dependency kind{};
  std::string why;
};

/// A cycle that some isolation level forbids; empty edges if there is none.
struct DependencyCycle {
  std::string name;  ///< G0, G1c, G-single…
  std::vector<DependencyEdge> edges;
};

/// Returns the most severe cycle that the level forbids.
DependencyCycle find_cycle(std::uint32_t nodes, const std::vector<DependencyEdge>& edges, Isolation level);

}  // namespace conclave
