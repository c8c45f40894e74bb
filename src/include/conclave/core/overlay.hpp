// Overlay graphs: the connections between agents. Read-only during a run and shared by all agents.
//
//   const Overlay* overlay = overlay_of(deployment.roster, deployment.self);  // null if the group has none
//   for (const AgentId peer : overlay->neighbours(deployment.self)) …
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

class Roster;

/// A connection between two members, named by their ranks in the overlay. `from` dialled `to`.
struct OverlayEdge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  bool operator==(const OverlayEdge&) const = default;
};

struct OverlayStatistics {
  std::uint32_t members = 0;
  std::uint64_t edges = 0;
  std::uint32_t degree_min = 0;
  std::uint32_t degree_max = 0;
  std::uint32_t components = 0;
  std::uint32_t largest_component = 0;  ///< the number of members in the largest component
  /// The longest shortest path found, in hops. It is exact unless `sampled`, and otherwise a close lower bound.
  std::uint32_t diameter = 0;
  std::uint64_t distance_sum = 0;  ///< the sum of the measured distances, in hops
  /// The number of ordered pairs of distinct connected members whose distance was measured.
  std::uint64_t distance_pairs = 0;
  bool sampled = false;  ///< distances were measured from a sample of the members

  double degree_mean() const { return members == 0 ? 0 : 2 * static_cast<double>(edges) / members; }
  double distance_mean() const {
    return distance_pairs == 0 ? 0 : static_cast<double>(distance_sum) / static_cast<double>(distance_pairs);
  }
};

/// An undirected simple graph over the agents of one or more groups. All functions are thread-safe.
class Overlay {
 public:
  /// Returns the edges for a run's seed.
  using Generator = std::function<std::vector<OverlayEdge>(std::uint64_t seed)>;

  /// `groups` must ascend. Of several edges between the same members, the first counts. Loops are not allowed.
  Overlay(std::string name, std::vector<AgentRange> groups, std::span<const OverlayEdge> edges);
  /// Builds a graph that depends on the run's seed.
  Overlay(std::string name, std::vector<AgentRange> groups, Generator generate, std::uint64_t seed);

  /// The name of the group that declares the overlay.
  const std::string& name() const { return name_; }
  /// The members, in ascending order.
  const std::vector<AgentRange>& groups() const { return groups_; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(offsets_.size() - 1); }
  std::uint64_t edges() const { return neighbours_.size() / 2; }
  bool contains(AgentId id) const { return rank(id) < size(); }
  /// The position of a member among all members, from 0; size() for any other agent.
  std::uint32_t rank(AgentId id) const;
  /// Requires rank < size().
  AgentId member(std::uint32_t rank) const;

  /// Returns the neighbours in ascending order, or none if the agent is not a member. The span lives as long as the
  /// overlay.
  std::span<const AgentId> neighbours(AgentId id) const;
  bool connected(AgentId a, AgentId b) const;
  /// True if `from` opened the connection to `to`. It holds for exactly one direction of each edge.
  bool dialled(AgentId from, AgentId to) const;

  /// Returns the statistics of this graph, which are computed on first use.
  const OverlayStatistics& statistics() const;
  /// The statistics of a graph of this kind and size, independent of the run's seed. Derive timers from these.
  const OverlayStatistics& estimate() const;
  /// For each member, by rank, the smallest rank in its connected component.
  std::vector<std::uint32_t> components() const;

  /// The overlay for another seed of the run, or null if it would be the same graph.
  std::shared_ptr<const Overlay> reseeded(std::uint64_t seed) const;

 private:
  struct LazyStatistics {
    std::once_flag once;
    OverlayStatistics value;
  };
  /// The position of `to` in `neighbours_` among the neighbours of `from`, or the size of `neighbours_`.
  std::size_t position(AgentId from, AgentId to) const;

  std::string name_;
  std::vector<AgentRange> groups_;
  /// For each rank, where its neighbours begin in `neighbours_`. One more entry marks the end.
  std::vector<std::uint32_t> offsets_;
  std::vector<AgentId> neighbours_;
  std::vector<bool> dialled_;  ///< whether the member dialled the neighbour at the same index of `neighbours_`
  Generator generate_;         ///< the generator is empty if the graph does not depend on the seed
  std::uint64_t seed_ = 0;
  mutable LazyStatistics statistics_;
  /// The statistics of the graph of seed 0, which the overlays of all seeds share.
  std::shared_ptr<LazyStatistics> estimate_ = std::make_shared<LazyStatistics>();
};

/// The overlays of a run. An agent is a member of one at most.
class Overlays {
 public:
  explicit Overlays(std::vector<std::shared_ptr<const Overlay>> overlays) : all_(std::move(overlays)) {}
  const std::vector<std::shared_ptr<const Overlay>>& all() const { return all_; }
  /// Null if the agent is in no overlay.
  const Overlay* of(AgentId id) const;

 private:
  std::vector<std::shared_ptr<const Overlay>> all_;
};

/// The overlay of an agent, or null.
const Overlay* overlay_of(const Roster& roster, AgentId id);

/// Regenerates the overlays that depend on the run's seed. Call it after changing the seed of a loaded scenario.
void reseed_overlays(Roster& roster, std::uint64_t seed);

}  // namespace conclave
