// Turns a graph file into the links of a platform, with a latency, a bandwidth and a loss rate in each direction.
//
// Among equal titles, the one with `avg`, `mean` or `median` is read. `latency_per_km` uses the `latitude` and
// `longitude` of the nodes. Cables are longer than the great circle, so it gives a lower bound.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"
#include "simulator/import/graphs/graph_file.hpp"

namespace conclave {

/// The most links of a graph platform. Each takes about 2 KiB in SimGrid.
inline constexpr std::size_t kGraphLinksMax = 500'000;

struct GraphLink {
  struct Direction {
    Duration latency{};  ///< the latency of one way
    Bandwidth bandwidth;
    Probability loss{};
    bool operator==(const Direction&) const = default;
  };
  std::array<std::uint32_t, 2> nodes{};   ///< ascending positions in GraphFile::nodes
  std::array<Direction, 2> directions{};  ///< for each of those nodes, the direction that leaves it
};

struct GraphLinks {
  std::vector<GraphLink> links;  ///< in the order of their nodes
  FileReport report;
};

/// The values of edges that have none in the file.
struct GraphLinkDefaults {
  std::optional<Duration> latency;
  Bandwidth bandwidth;
  std::optional<Duration> latency_per_km{};  ///< comes before `latency` for an edge whose nodes have coordinates
};

/// An edge that is listed in one direction has the same values in the other. Of several rows for one direction, the one
/// with the lowest latency counts, and then the one with the highest bandwidth. Loops are left out. Throws TableError.
GraphLinks graph_links(const GraphFile& graph, const GraphColumns& columns, const GraphLinkDefaults& defaults);

}  // namespace conclave
