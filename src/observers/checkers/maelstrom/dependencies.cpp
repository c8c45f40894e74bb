#include "observers/checkers/maelstrom/dependencies.hpp"

#include <algorithm>
#include <deque>
#include <limits>
#include <map>

namespace conclave {

namespace {

constexpr unsigned bit(Dependency kind) {
  return static_cast<unsigned>(kind);
}
constexpr unsigned kWritten = bit(Dependency::ww);
constexpr unsigned kRead = kWritten | bit(Dependency::wr);
constexpr unsigned kAll = kRead | bit(Dependency::rw);
constexpr unsigned kRw = bit(Dependency::rw);

class Graph {
 public:
  Graph(std::uint32_t nodes, const std::vector<DependencyEdge>& edges) : edges_(edges), from_(nodes) {
    for (std::uint32_t i = 0; i < edges.size(); i++) from_[edges[i].from].push_back(i);
  }

  /// Numbers the strongly connected components under edges of these kinds (Tarjan's algorithm, without recursion).
  std::vector<std::uint32_t> parts(unsigned kinds) const {
    const auto n = static_cast<std::uint32_t>(from_.size());
    std::vector<std::uint32_t> part(n, kNone), order(n, kNone), low(n, 0), next(n, 0), stack, path;
    std::uint32_t count = 0, parts = 0;

    for (std::uint32_t root = 0; root < n; root++) {
      if (order[root] != kNone) continue;
      path.push_back(root);
      while (!path.empty()) {
        const std::uint32_t node = path.back();
        if (next[node] == 0 && order[node] == kNone) {
          order[node] = low[node] = count++;
          stack.push_back(node);
        }

        if (next[node] < from_[node].size()) {
          const DependencyEdge& edge = edges_[from_[node][next[node]++]];
          if (!(bit(edge.kind) & kinds)) continue;
          if (order[edge.to] == kNone)
            path.push_back(edge.to);
          else if (part[edge.to] == kNone)
            low[node] = std::min(low[node], order[edge.to]);
          continue;
        }

        path.pop_back();
        if (!path.empty()) low[path.back()] = std::min(low[path.back()], low[node]);
        if (low[node] != order[node]) continue;

        for (std::uint32_t member = kNone; member != node;) {
          member = stack.back();
          stack.pop_back();
          part[member] = parts;
        }
        parts++;
      }
    }
    return part;
  }

  /// The shortest cycle that begins with this edge and continues with edges of these kinds within one part.
  std::vector<std::uint32_t> cycle(std::uint32_t first, unsigned kinds, const std::vector<std::uint32_t>& part) const {
    const DependencyEdge& start = edges_[first];
    std::map<std::uint32_t, std::uint32_t> reached_by{{start.to, first}};
    for (std::deque<std::uint32_t> waiting{start.to}; !waiting.empty(); waiting.pop_front()) {
      if (waiting.front() == start.from) {
        std::vector<std::uint32_t> found{reached_by[start.from]};
        while (found.back() != first) found.push_back(reached_by[edges_[found.back()].from]);
        return {found.rbegin(), found.rend()};
      }

      for (const std::uint32_t next : from_[waiting.front()]) {
        const DependencyEdge& edge = edges_[next];
        if ((bit(edge.kind) & kinds) && part[edge.to] == part[start.from] && reached_by.emplace(edge.to, next).second)
          waiting.push_back(edge.to);
      }
    }
    return {};
  }

  /// The edges of a cycle that has one edge of `first` and otherwise edges of `kinds`. If `kinds` includes `first`, the
  /// first try decides.
  std::vector<std::uint32_t> find(unsigned first, unsigned kinds, std::size_t tries = 1) const {
    const std::vector<std::uint32_t> part = parts(first | kinds);
    for (std::uint32_t i = 0; i < edges_.size() && tries > 0; i++) {
      if (!(bit(edges_[i].kind) & first) || part[edges_[i].from] != part[edges_[i].to]) continue;
      tries--;
      if (auto found = cycle(i, kinds, part); !found.empty()) return found;
    }
    return {};
  }

 private:
  static constexpr std::uint32_t kNone = 0xffffffff;

  const std::vector<DependencyEdge>& edges_;
  std::vector<std::vector<std::uint32_t>> from_;
};

/// A cycle in which no two rw edges are adjacent. Each node gets a copy that rw edges enter and that none leaves, and
/// any cycle of that graph is such a cycle.
std::vector<std::uint32_t> find_nonadjacent(std::uint32_t nodes, const std::vector<DependencyEdge>& edges,
                                            unsigned kinds) {
  std::vector<DependencyEdge> split;
  std::vector<std::uint32_t> origins;
  for (std::uint32_t i = 0; i < edges.size(); i++) {
    const DependencyEdge& edge = edges[i];
    const bool rw = edge.kind == Dependency::rw;
    split.push_back({edge.from, edge.to + (rw ? nodes : 0), edge.kind, {}});
    if (!rw) split.push_back({edge.from + nodes, edge.to, edge.kind, {}});
    origins.resize(split.size(), i);
  }

  std::vector<std::uint32_t> found = Graph(2 * nodes, split).find(kRw, kinds);
  for (std::uint32_t& edge : found) edge = origins[edge];
  return found;
}

struct FoundCycle {
  const char* name = "";
  std::vector<std::uint32_t> edges{};
};

/// The most severe forbidden cycle, where edges of `order` count like ww edges.
FoundCycle find_worst(std::uint32_t nodes, const std::vector<DependencyEdge>& edges, IsolationRules::Cycles forbidden,
                      unsigned order) {
  using enum IsolationRules::Cycles;
  /// Where G-nonadjacent is forbidden too, the search for G-single only chooses the name.
  constexpr std::size_t kNamingTries = 200;
  const Graph graph(nodes, edges);

  if (auto found = graph.find(kWritten | order, kWritten | order); !found.empty()) return {"G0", std::move(found)};
  if (forbidden == g0) return {};
  if (auto found = graph.find(kRead | order, kRead | order); !found.empty()) return {"G1c", std::move(found)};
  if (forbidden == g1c) return {};

  if (auto nonadjacent = find_nonadjacent(nodes, edges, kAll | order); !nonadjacent.empty()) {
    const std::size_t tries = forbidden == g_single ? std::numeric_limits<std::size_t>::max() : kNamingTries;
    if (auto found = graph.find(kRw, kRead | order, tries); !found.empty()) return {"G-single", std::move(found)};
    if (forbidden != g_single) return {"G-nonadjacent", std::move(nonadjacent)};
  }
  return forbidden == g2 ? FoundCycle{"G2", graph.find(kRw, kAll | order)} : FoundCycle{};
}

}  // namespace

DependencyCycle find_cycle(std::uint32_t nodes, const std::vector<DependencyEdge>& edges, Isolation level) {
  const IsolationRules rules = rules_of(level);
  FoundCycle found = find_worst(nodes, edges, rules.cycles, 0);
  if (found.edges.empty() && rules.order != IsolationRules::Order::none) {
    const bool real_time = rules.order == IsolationRules::Order::real_time;
    found = find_worst(nodes, edges, rules.cycles, bit(Dependency::process) | (real_time ? bit(Dependency::rt) : 0));
    found.name = real_time ? "a cycle with real time" : "a cycle with process order";
  }

  if (found.edges.empty()) return {};
  DependencyCycle cycle{found.name, {}};
  for (const std::uint32_t edge : found.edges) cycle.edges.push_back(edges[edge]);
  return cycle;
}

}  // namespace conclave
