// Random graphs for overlays. Each takes expected time linear in its number of edges, and depends only on its
// arguments.
//
// The end that dials an edge matters for GossipSub's `d_out`. In a random regular graph it is a random end, and of two
// members that pick each other it is the first. In a file it is the first agent of the row. For n members, a regular
// graph or a small world of degree d has n d / 2 edges, a k-out graph up to n k, and a scale-free graph with m links n
// m - m (m + 1) / 2.
#pragma once

#include <cstdint>
#include <vector>

#include "core/overlay.hpp"
#include "core/random.hpp"

namespace conclave {

/// Every member has exactly `degree` neighbours. Requires degree < members, and an even product of the two.
std::vector<OverlayEdge> random_regular_edges(std::uint32_t members, std::uint32_t degree, Stream stream);

/// Every member dials `k` distinct others. Two members that dial each other appear twice. Requires k < members.
std::vector<OverlayEdge> k_out_edges(std::uint32_t members, std::uint32_t k, Stream stream);

/// Watts and Strogatz: a ring in which each member dials the next `degree` / 2 members. Each of these edges is moved to
/// a random member with probability `rewire`. Requires an even degree < members.
std::vector<OverlayEdge> small_world_edges(std::uint32_t members, std::uint32_t degree, Probability rewire,
                                           Stream stream);

/// Barabási and Albert: the first `links` + 1 members form a clique. Each later member dials `links` earlier ones,
/// chosen in proportion to their degree. Requires 0 < links < members.
std::vector<OverlayEdge> scale_free_edges(std::uint32_t members, std::uint32_t links, Stream stream);

}  // namespace conclave
