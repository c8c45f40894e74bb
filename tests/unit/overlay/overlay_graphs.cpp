#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "core/roster.hpp"
#include "simulator/scenario/overlay_generators.hpp"

namespace conclave {
namespace {

Overlay graph_of(std::uint32_t members, const std::vector<OverlayEdge>& edges) {
  return {"peer", {{agent(0), members}}, edges};
}

Stream graph_stream(std::uint64_t seed) {
  return {seed, "test"};
}

std::vector<AgentId> neighbour_list(const Overlay& overlay, AgentId id) {
  return {overlay.neighbours(id).begin(), overlay.neighbours(id).end()};
}

bool has_loop(const std::vector<OverlayEdge>& edges) {
  return std::any_of(edges.begin(), edges.end(), [](OverlayEdge edge) { return edge.from == edge.to; });
}

/// The mean, over the members, of the fraction of their pairs of neighbours that are connected.
double clustering(const Overlay& overlay) {
  double sum = 0;
  for (const AgentId id : overlay.groups().front()) {
    const auto all = overlay.neighbours(id);
    double closed = 0;
    for (const AgentId a : all)
      for (const AgentId b : all) closed += overlay.connected(a, b);
    sum += closed / static_cast<double>(all.size() * (all.size() - 1));
  }
  return sum / overlay.size();
}

}  // namespace

TEST_CASE("overlay: neighbours are sorted and distinct across groups, and the first of two edges decides who dialled") {
  const std::vector<OverlayEdge> edges{{3, 0}, {0, 1}, {0, 3}, {2, 0}};
  const Overlay overlay("peer", {{agent(1), 2}, {agent(7), 3}}, edges);
  CHECK(overlay.size() == 5);
  CHECK(overlay.edges() == 3);
  CHECK(neighbour_list(overlay, agent(1)) == std::vector{agent(2), agent(7), agent(8)});
  CHECK(neighbour_list(overlay, agent(8)) == std::vector{agent(1)});
  CHECK(overlay.dialled(agent(8), agent(1)));
  CHECK(!overlay.dialled(agent(1), agent(8)));
  CHECK(!overlay.dialled(agent(2), agent(7)));
  CHECK(overlay.member(overlay.rank(agent(9))) == agent(9));
  for (const AgentId outsider : {agent(0), agent(3), agent(10), kNobody}) {
    CHECK(!overlay.contains(outsider));
    CHECK(overlay.neighbours(outsider).empty());
  }
  CHECK(overlay.components() == std::vector<std::uint32_t>{0, 0, 0, 0, 4});
  CHECK(overlay.statistics().components == 2);
  CHECK(overlay.statistics().largest_component == 4);
  CHECK(overlay.statistics().degree_min == 0);
  CHECK(overlay.statistics().distance_mean() == 1.5);  // a star of 4: 3 pairs at distance 1, and 3 at distance 2
}

TEST_CASE("overlay: distances on a ring and a path match their formulas, also when sampled") {
  for (const std::uint32_t n : {100u, 1024u, 3000u}) {
    std::vector<OverlayEdge> edges = small_world_edges(n, 2, Probability::of(0), graph_stream(1));
    const OverlayStatistics ring = graph_of(n, edges).statistics();
    CHECK(ring.sampled == (n > 1024));
    CHECK(ring.diameter == n / 2);
    CHECK(ring.distance_mean() == doctest::Approx(n * n / 4.0 / (n - 1)).scale(0));
    edges.pop_back();
    const OverlayStatistics path = graph_of(n, edges).statistics();
    CHECK(path.diameter == n - 1);
    CHECK(path.distance_mean() == doctest::Approx((n + 1) / 3.0).epsilon(0.01).scale(0));
  }
}

TEST_CASE("overlay: every possible regular graph up to 24 members is simple and regular") {
  for (std::uint32_t n = 2; n <= 24; n++) {
    for (std::uint32_t degree = 1; degree < n; degree++) {
      for (std::uint64_t seed = 0; seed < 10 && n * degree % 2 == 0; seed++) {
        const std::vector<OverlayEdge> edges = random_regular_edges(n, degree, graph_stream(seed));
        const OverlayStatistics graph = graph_of(n, edges).statistics();
        REQUIRE(!has_loop(edges));
        REQUIRE(graph.edges == edges.size());
        REQUIRE(graph.degree_min == degree);
        REQUIRE(graph.degree_max == degree);
      }
    }
  }
}

TEST_CASE("overlay: the other generators give simple graphs of every possible size up to 16 members") {
  for (std::uint32_t n = 2; n <= 16; n++) {
    for (std::uint32_t k = 1; k < n; k++) {
      const std::vector<OverlayEdge> dials = k_out_edges(n, k, graph_stream(k));
      std::vector<std::set<std::uint32_t>> dialled(n);
      for (const OverlayEdge edge : dials) dialled.at(edge.from).insert(edge.to);
      REQUIRE(!has_loop(dials));
      for (const auto& targets : dialled) REQUIRE((targets.size() == k && *targets.rbegin() < n));

      const std::vector<OverlayEdge> attached = scale_free_edges(n, k, graph_stream(k));
      REQUIRE(!has_loop(attached));
      REQUIRE(graph_of(n, attached).edges() == k * (k + 1) / 2 + (n - k - 1) * k);

      const std::vector<OverlayEdge> rewired = small_world_edges(n, k - k % 2, Probability::of(1), graph_stream(k));
      REQUIRE(!has_loop(rewired));
      REQUIRE(graph_of(n, rewired).edges() == n * (k / 2));
    }
  }
}

TEST_CASE("overlay: random regular graphs have the mean distances of an independent simulation") {
  const auto distance = [](std::uint32_t n, std::uint32_t degree) {
    return graph_of(n, random_regular_edges(n, degree, graph_stream(1))).statistics().distance_mean();
  };
  CHECK(std::abs(distance(1000, 6) - 4.19) < 0.02);
  CHECK(std::abs(distance(1000, 8) - 3.60) < 0.02);
  CHECK(std::abs(distance(10'000, 8) - 4.78) < 0.02);
  CHECK(std::abs(distance(10'000, 5) - 6.36) < 0.02);
}

TEST_CASE("overlay: the clustering of a small world is 3(d - 2) / (4(d - 1)) times (1 - p)^3") {
  for (const double p : {0.0, 0.1, 0.3}) {
    const Overlay overlay = graph_of(4000, small_world_edges(4000, 10, Probability::of(p), graph_stream(1)));
    CHECK(std::abs(clustering(overlay) - 2.0 / 3 * std::pow(1 - p, 3)) < 0.015);
  }
}

TEST_CASE("overlay: in a scale-free graph, m(m + 1) / (k(k + 1)) of the members have degree k or more") {
  const Overlay overlay = graph_of(20'000, scale_free_edges(20'000, 3, graph_stream(1)));
  for (const std::size_t k : {4u, 8u, 16u}) {
    double members = 0;
    for (const AgentId id : overlay.groups().front()) members += overlay.neighbours(id).size() >= k;
    CHECK(members / 20'000 / (12.0 / static_cast<double>(k * (k + 1))) == doctest::Approx(1).epsilon(0.04).scale(0));
  }
}

TEST_CASE("overlay: in a k-out graph, e^-k of the members are dialled by no other") {
  const std::vector<OverlayEdge> edges = k_out_edges(20'000, 2, graph_stream(1));
  std::set<std::uint32_t> dialled;
  for (const OverlayEdge edge : edges) dialled.insert(edge.to);
  CHECK(std::abs(1 - static_cast<double>(dialled.size()) / 20'000 - std::exp(-2)) < 0.007);
}

TEST_CASE("overlay: another seed gives that seed's graph and the same estimate") {
  const Overlay::Generator generate = [](std::uint64_t seed) { return k_out_edges(50, 2, graph_stream(seed)); };
  Roster roster;
  const std::vector<AgentRange> peers{roster.add("peer", 50, "")};
  const auto first = std::make_shared<const Overlay>("peer", peers, generate, 1);
  roster.set_overlays(std::make_shared<const Overlays>(std::vector{first}));
  reseed_overlays(roster, 2);
  const Overlay& changed = *overlay_of(roster, agent(0));
  const Overlay second("peer", peers, generate, 2);
  for (const AgentId id : peers.front()) CHECK(neighbour_list(changed, id) == neighbour_list(second, id));
  CHECK(first->statistics().distance_sum != second.statistics().distance_sum);
  CHECK(first->estimate().distance_sum == second.estimate().distance_sum);
  CHECK(!graph_of(50, generate(1)).reseeded(2));
}

}  // namespace conclave
