// Corrects SimGrid's flows. Its models assume in several places that the bandwidth of a link stays the same while a
// flow crosses it, although messages, faults and profiles change it. Its lazy solver can also overlook links of a
// route.
//
// tests/unit/runs/simgrid_faults_test.cpp shows the faults with SimGrid alone. If such a test fails with a newer
// SimGrid, that version no longer needs the correction.
#pragma once

#include <span>
#include <vector>

namespace simgrid::s4u {
class Comm;
}  // namespace simgrid::s4u
namespace simgrid::kernel::resource {
class Action;
class Model;
}  // namespace simgrid::kernel::resource

namespace conclave {

/// LV08 weighs each flow by the bandwidths of its route. When one of them changes, a fault of SimGrid adjusts the
/// weights wrongly, and can then abort the process. While this object lives, a flow keeps the weight that it began
/// with.
class FixedFlowWeights {
 public:
  FixedFlowWeights();
  ~FixedFlowWeights();
  FixedFlowWeights(const FixedFlowWeights&) = delete;
  FixedFlowWeights& operator=(const FixedFlowWeights&) = delete;

  /// True if the model has such weights.
  bool needed() const { return weight_ > 0; }
  /// Starts a flow, which gets its weight now.
  void start(simgrid::s4u::Comm& flow) const;

 private:
  const double weight_;
};

/// SimGrid's action for a flow, which lives until the flow ends. Requires that no other flow has started since.
simgrid::kernel::resource::Action* action_of(const simgrid::s4u::Comm& flow);

class FlowCorrections {
 public:
  /// CM02 divides a link in inverse proportion to the flows' latencies. With `equal_shares` they get equal weights.
  explicit FlowCorrections(bool equal_shares);

  /// SimGrid limits a flow until its end to the bandwidth that its route had at its start. The links limit the flow
  /// anyway, so only the limit of the model's TCP window is kept.
  void lift_initial_limit(simgrid::kernel::resource::Action& flow, double latency_s);

  /// When a flow's latency ends, SimGrid's lazy solver marks only its first link as changed, which is a fault of
  /// SimGrid. If another flow has just marked that link, the solver ignores the flow's other links, or leaves the flow
  /// without an end. So the flows whose latency ends within a step are noted before it, and resumed after it.
  void note_latencies_until(double end_of_step_s);
  void resume_after_latency();

  /// When a profile changes a latency, SimGrid gives the flows on that link the weights of CM02 again, even those that
  /// are still in their latency. This restores the equal shares of these flows, each of which must cross a link.
  void restore_equal_shares(std::span<simgrid::kernel::resource::Action* const> flows);

 private:
  const bool equal_shares_;
  const double precision_s_;  ///< SimGrid ends all latencies that are due within this time of its clock.
  simgrid::kernel::resource::Model* network_ = nullptr;  ///< the model is known from the first flow on
  std::vector<simgrid::kernel::resource::Action*> leaving_latency_;
};

}  // namespace conclave
