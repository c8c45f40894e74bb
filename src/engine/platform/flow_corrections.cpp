#include "engine/platform/flow_corrections.hpp"

#include <simgrid/kernel/resource/Model.hpp>
#include <simgrid/s4u.hpp>
#include <xbt/config.hpp>

namespace conclave {

namespace {

constexpr const char* kWeightSetting = "network/weight-S";

}  // namespace

FixedFlowWeights::FixedFlowWeights() : weight_(simgrid::config::get_value<double>(kWeightSetting)) {
  if (weight_ > 0) simgrid::config::set_value(kWeightSetting, 0.0);
}

FixedFlowWeights::~FixedFlowWeights() {
  if (weight_ > 0) simgrid::config::set_value(kWeightSetting, weight_);
}

bool FixedFlowWeights::needed() {
  return simgrid::config::get_value<double>(kWeightSetting) > 0;
}

simgrid::kernel::resource::Action* action_of(const simgrid::s4u::Comm& flow) {
  for (simgrid::kernel::resource::Model* model : simgrid::s4u::Engine::get_instance()->get_all_models()) {
    auto& started = *model->get_started_action_set();
    if (!started.empty() && started.back().get_activity() == flow.get_impl()) return &started.back();
  }
  return nullptr;
}

void FlowCorrections::lift_initial_limit(simgrid::kernel::resource::Action& flow, double latency_s) {
  constexpr double kNoLimit = -1;
  const double window = simgrid::config::get_value<double>("network/TCP-gamma");
  network_ = flow.get_model();
  flow.set_user_bound(kNoLimit);
  flow.set_bound(window > 0 && latency_s > 0 ? window / (2 * latency_s) : kNoLimit);
}

void FlowCorrections::note_bandwidth_change() {
  may_lose_flows_ = may_lose_flows_ || FixedFlowWeights::needed();
}

void FlowCorrections::resume_after_latency() {
  if (!may_lose_flows_ || !network_) return;
  // Setting a bound, even the same one, makes the solver visit the flow.
  for (simgrid::kernel::resource::Action& flow : *network_->get_started_action_set())
    if (flow.get_type() == simgrid::kernel::resource::ActionHeap::Type::unset) flow.set_bound(flow.get_bound());
}

}  // namespace conclave
