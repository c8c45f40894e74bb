// SimGrid's network models assume in several places that the bandwidth of a link stays the same while a flow crosses
// it. Messages, faults and profiles change it, so the flows need these corrections.
#pragma once

namespace simgrid::s4u {
class Comm;
}  // namespace simgrid::s4u
namespace simgrid::kernel::resource {
class Action;
class Model;
}  // namespace simgrid::kernel::resource

namespace conclave {

/// LV08 weighs each flow by the bandwidths of its route. SimGrid adjusts the weights wrongly when one of them changes,
/// and can then abort. While this object lives, it leaves them as they are.
class FixedFlowWeights {
 public:
  FixedFlowWeights();
  ~FixedFlowWeights();
  FixedFlowWeights(const FixedFlowWeights&) = delete;
  FixedFlowWeights& operator=(const FixedFlowWeights&) = delete;

  /// True if the model has such weights.
  static bool needed();

 private:
  const double weight_;
};

/// SimGrid's action for a flow, which lives until the flow ends. Requires that no other flow has started since.
simgrid::kernel::resource::Action* action_of(const simgrid::s4u::Comm& flow);

class FlowCorrections {
 public:
  /// SimGrid limits a flow until its end to the bandwidth that its route had at its start. The links limit the flow
  /// anyway, so only the limit of the model's TCP window is kept.
  void lift_initial_limit(simgrid::kernel::resource::Action& flow, double latency_s);

  void note_bandwidth_change();
  /// In LV08, a flow is left without an end if a profile changes its link during its latency. This has SimGrid compute
  /// that end. Call it whenever SimGrid's clock has advanced.
  void resume_after_latency();

 private:
  simgrid::kernel::resource::Model* network_ = nullptr;  ///< the model is known from the first flow on
  bool may_lose_flows_ = false;
};

}  // namespace conclave
