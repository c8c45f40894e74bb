#include "simulator/scenario/overlay_generators.hpp"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

namespace conclave {

namespace {

/// A set of undirected edges without loops, as a hash table with linear probing.
class UndirectedEdgeSet {
 public:
  explicit UndirectedEdgeSet(std::size_t capacity) : slots_(std::bit_ceil(capacity + capacity / 2 + 4)) {}

  /// True if the edge is neither a loop nor in the set.
  bool accepts(OverlayEdge edge) const { return edge.from != edge.to && slots_[find(key(edge))] == 0; }
  void insert(OverlayEdge edge) { slots_[find(key(edge))] = key(edge); }
  void erase(OverlayEdge edge) {
    std::size_t slot = find(key(edge));
    slots_[slot] = 0;
    for (slot = next(slot); slots_[slot] != 0; slot = next(slot)) {
      const std::uint64_t moved = std::exchange(slots_[slot], 0);
      slots_[find(moved)] = moved;
    }
  }

 private:
  /// Returns the edge's key. It is never 0, which marks an empty slot.
  static std::uint64_t key(OverlayEdge edge) {
    return std::uint64_t{std::max(edge.from, edge.to)} << 32 | std::min(edge.from, edge.to);
  }
  std::size_t next(std::size_t slot) const { return (slot + 1) & (slots_.size() - 1); }
  std::size_t find(std::uint64_t wanted) const {
    std::size_t slot = mix(wanted) & (slots_.size() - 1);
    while (slots_[slot] != 0 && slots_[slot] != wanted) slot = next(slot);
    return slot;
  }

  std::vector<std::uint64_t> slots_;
};

std::uint32_t rank_below(Random& random, std::size_t bound) {
  return static_cast<std::uint32_t>(random.below(bound));
}

/// Adds a loop or a repeated edge (u, v) by replacing a random edge (x, y) with (u, x) and (y, v), which gives every
/// member the same degree. False if no such edge was found.
bool add_by_switching(OverlayEdge rejected, std::vector<OverlayEdge>& edges, UndirectedEdgeSet& present,
                      Random& random) {
  constexpr int kSwitchAttemptsMax = 1000;
  for (int attempt = 0; attempt < kSwitchAttemptsMax && !edges.empty(); attempt++) {
    OverlayEdge& chosen = edges[random.below(edges.size())];
    const bool reversed = random.below(2) == 1;
    const OverlayEdge first{rejected.from, reversed ? chosen.to : chosen.from};
    const OverlayEdge second{reversed ? chosen.from : chosen.to, rejected.to};
    if (!present.accepts(first) || !present.accepts(second)) continue;

    present.erase(chosen);
    present.insert(first);
    present.insert(second);
    chosen = first;
    edges.push_back(second);
    return true;
  }
  return false;
}

/// The configuration model, with loops and repeated edges removed by switching. It can fail on very small graphs.
std::optional<std::vector<OverlayEdge>> pair_stubs(std::uint32_t members, std::uint32_t degree, Random& random) {
  std::vector<std::uint32_t> stubs(std::size_t{members} * degree);
  for (std::size_t i = 0; i < stubs.size(); i++) {
    stubs[i] = static_cast<std::uint32_t>(i / degree);
    std::swap(stubs[i], stubs[random.below(i + 1)]);
  }

  UndirectedEdgeSet present(stubs.size() / 2);
  std::vector<OverlayEdge> edges;
  edges.reserve(stubs.size() / 2);
  const auto add = [&](OverlayEdge edge) {
    if (!present.accepts(edge)) return false;
    present.insert(edge);
    edges.push_back(edge);
    return true;
  };

  std::vector<OverlayEdge> rejected;
  for (std::size_t i = 0; i < stubs.size(); i += 2)
    if (!add({stubs[i], stubs[i + 1]})) rejected.push_back({stubs[i], stubs[i + 1]});
  for (const OverlayEdge edge : rejected)
    if (!add(edge) && !add_by_switching(edge, edges, present, random)) return std::nullopt;
  return edges;
}

std::vector<OverlayEdge> complement_edges(std::uint32_t members, const std::vector<OverlayEdge>& absent,
                                          Random& random) {
  UndirectedEdgeSet excluded(absent.size());
  for (const OverlayEdge edge : absent) excluded.insert(edge);
  std::vector<OverlayEdge> edges;
  for (std::uint32_t a = 0; a < members; a++)
    for (std::uint32_t b = 0; b < a; b++)
      if (excluded.accepts({a, b})) edges.push_back(random.below(2) == 1 ? OverlayEdge{a, b} : OverlayEdge{b, a});
  return edges;
}

}  // namespace

std::vector<OverlayEdge> random_regular_edges(std::uint32_t members, std::uint32_t degree, Stream stream) {
  Random random(stream);
  // Switching rarely succeeds in a dense graph, so that is generated as the complement of a sparse one.
  const std::uint32_t sparse_degree = std::min(degree, members - 1 - degree);
  for (;;) {
    if (std::optional<std::vector<OverlayEdge>> edges = pair_stubs(members, sparse_degree, random))
      return sparse_degree == degree ? std::move(*edges) : complement_edges(members, *edges, random);
  }
}

std::vector<OverlayEdge> k_out_edges(std::uint32_t members, std::uint32_t k, Stream stream) {
  std::vector<OverlayEdge> edges;
  edges.reserve(std::size_t{members} * k);
  std::vector<std::uint32_t> chosen_by(members, members);
  for (std::uint32_t from = 0; from < members; from++) {
    Random random(stream.child(from));
    // Floyd's algorithm samples k of the other members, which are numbered without `from`.
    for (std::uint32_t last = members - 1 - k; last < members - 1; last++) {
      std::uint32_t other = rank_below(random, last + 1);
      if (chosen_by[other] == from) other = last;
      chosen_by[other] = from;
      edges.push_back({from, other < from ? other : other + 1});
    }
  }
  return edges;
}

std::vector<OverlayEdge> small_world_edges(std::uint32_t members, std::uint32_t degree, Probability rewire,
                                           Stream stream) {
  std::vector<OverlayEdge> edges;
  edges.reserve(std::size_t{members} * degree / 2);
  for (std::uint32_t step = 1; step <= degree / 2; step++)
    for (std::uint32_t from = 0; from < members; from++) edges.push_back({from, (from + step) % members});

  UndirectedEdgeSet present(edges.size());
  for (const OverlayEdge edge : edges) present.insert(edge);
  std::vector<std::uint32_t> degrees(members, degree);
  Random random(stream);

  // In a nearly complete graph few targets are free. The edge then stays, which keeps the time linear.
  constexpr int kRewireAttemptsMax = 64;
  for (OverlayEdge& edge : edges) {
    if (!random.hits(rewire) || degrees[edge.from] == members - 1) continue;
    for (int attempt = 0; attempt < kRewireAttemptsMax; attempt++) {
      const OverlayEdge moved{edge.from, rank_below(random, members)};
      if (!present.accepts(moved)) continue;

      present.erase(edge);
      present.insert(moved);
      degrees[edge.to]--;
      degrees[moved.to]++;
      edge = moved;
      break;
    }
  }
  return edges;
}

std::vector<OverlayEdge> scale_free_edges(std::uint32_t members, std::uint32_t links, Stream stream) {
  std::vector<OverlayEdge> edges;
  edges.reserve(std::size_t{members} * links);
  for (std::uint32_t from = 1; from <= links; from++)
    for (std::uint32_t to = 0; to < from; to++) edges.push_back({from, to});

  std::vector<std::uint32_t> chosen_by(members, 0);
  Random random(stream);
  for (std::uint32_t from = links + 1; from < members; from++) {
    const std::size_t earlier = edges.size();
    while (edges.size() < earlier + links) {
      // A random end of a random edge is a member chosen in proportion to its degree.
      const std::uint64_t end = random.below(2 * earlier);
      const std::uint32_t to = end % 2 == 0 ? edges[end / 2].from : edges[end / 2].to;
      if (std::exchange(chosen_by[to], from) != from) edges.push_back({from, to});
    }
  }
  return edges;
}

}  // namespace conclave
