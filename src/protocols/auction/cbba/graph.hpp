// The communication graph of a CBBA group, as one agent sees it.
#pragma once

#include <cstdint>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/auction/cbba/options.hpp"

namespace conclave {

class BundleGraph {
 public:
  /// Takes the group's overlay if it has one, and otherwise the graph of the option.
  BundleGraph(Neighbours kind, const Deployment& deployment);

  AgentRange group() const { return group_; }
  std::uint32_t degree() const { return complete_ ? group_.count - 1 : static_cast<std::uint32_t>(listed_.size()); }
  /// The diameter is only an upper bound if the overlay's distances are sampled, or if it includes other groups.
  std::uint32_t diameter() const { return diameter_; }
  /// Returns the neighbours in ascending order.
  std::vector<AgentId> neighbours() const;
  void send(RecordPtr body, Outbox& out) const;

 private:
  AgentRange group_;
  AgentId self_;
  bool complete_ = false;
  /// This agent's neighbours. They are not listed if the graph is complete.
  std::vector<AgentId> listed_;
  std::uint32_t diameter_ = 1;
};

/// The largest degree and the diameter, independent of the run's seed. Timers are derived from them.
struct BundleGraphSize {
  std::uint32_t degree = 0;
  std::uint32_t diameter = 1;
};
BundleGraphSize estimated_graph(Neighbours kind, const Deployment& deployment);

}  // namespace conclave
