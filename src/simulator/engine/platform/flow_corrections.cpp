#include "simulator/engine/platform/flow_corrections.hpp"

#include <map>
#include <simgrid/kernel/resource/Model.hpp>
#include <simgrid/s4u.hpp>
#include <xbt/config.hpp>

// version.h needs what s4u.hpp includes.
#include <simgrid/version.h>

namespace conclave {

namespace {

using FlowAction = simgrid::kernel::resource::Action;
using FlowPhase = simgrid::kernel::resource::ActionHeap::Type;

constexpr const char* kWeightSetting = "network/weight-S";
constexpr double kEqualWeight = 1;

/// Returns SimGrid's precision of time, which has another name from SimGrid 3.34 on.
double precision_of_time_s() {
  int major = 0, minor = 0, patch = 0;
  sg_version_get(&major, &minor, &patch);
  return simgrid::config::get_value<double>(major == 3 && minor < 34 ? "surf/precision" : "precision/timing");
}

}  // namespace

FixedFlowWeights::FixedFlowWeights() : weight_(simgrid::config::get_value<double>(kWeightSetting)) {
  if (weight_ > 0) simgrid::config::set_value(kWeightSetting, 0.0);
}

FixedFlowWeights::~FixedFlowWeights() {
  if (weight_ > 0) simgrid::config::set_value(kWeightSetting, weight_);
}

void FixedFlowWeights::start(simgrid::s4u::Comm& flow) const {
  if (needed()) simgrid::config::set_value(kWeightSetting, weight_);
  flow.start();
  if (needed()) simgrid::config::set_value(kWeightSetting, 0.0);
}

simgrid::kernel::resource::Action* action_of(const simgrid::s4u::Comm& flow) {
  for (simgrid::kernel::resource::Model* model : simgrid::s4u::Engine::get_instance()->get_all_models()) {
    auto& started = *model->get_started_action_set();
    if (!started.empty() && started.back().get_activity() == flow.get_impl()) return &started.back();
  }
  return nullptr;
}

FlowCorrections::FlowCorrections(bool equal_shares)
    : equal_shares_(equal_shares), precision_s_(precision_of_time_s()) {}

void FlowCorrections::lift_initial_limit(simgrid::kernel::resource::Action& flow, double latency_s) {
  constexpr double kNoLimit = -1;
  const double window = simgrid::config::get_value<double>("network/TCP-gamma");
  network_ = flow.get_model();
  flow.set_user_bound(kNoLimit);
  flow.set_bound(window > 0 && latency_s > 0 ? window / (2 * latency_s) : kNoLimit);
}

void FlowCorrections::note_latencies_until(double end_of_step_s) {
  // Noting too many flows does no harm, so the margin is generous towards rounding errors.
  constexpr double kMarginSeconds = 1e-6;
  leaving_latency_.clear();
  if (!network_) return;

  const double until = end_of_step_s + precision_s_ + kMarginSeconds;
  const auto& heap = network_->get_action_heap();
  if (heap.empty() || heap.top_date() > until) return;
  for (auto next = heap.ordered_begin(); next != heap.ordered_end() && next->first <= until; ++next)
    if (next->second->get_type() == FlowPhase::latency) leaving_latency_.push_back(next->second);
}

void FlowCorrections::resume_after_latency() {
  for (FlowAction* flow : leaving_latency_) {
    if (flow->get_type() != FlowPhase::unset) continue;
    if (equal_shares_) flow->set_sharing_penalty(kEqualWeight);
    flow->set_bound(flow->get_bound());  // Setting a bound, even the same one, marks all links of the flow.
  }
  leaving_latency_.clear();
}

void FlowCorrections::restore_equal_shares(std::span<FlowAction* const> flows) {
  if (!equal_shares_ || flows.empty()) return;

  // Setting a weight removes a flow from the heap, which alone knows when its latency ends.
  auto& heap = network_->get_action_heap();
  std::map<const FlowAction*, double> latency_ends_s;  // It is only looked up.
  for (const auto& [date_s, flow] : heap)
    if (flow->get_type() == FlowPhase::latency) latency_ends_s.emplace(flow, date_s);

  for (FlowAction* flow : flows) {
    if (flow->get_state() != FlowAction::State::STARTED) continue;
    const auto waiting = latency_ends_s.find(flow);
    if (waiting == latency_ends_s.end()) {
      flow->set_sharing_penalty(kEqualWeight);
      flow->set_bound(flow->get_bound());
    } else {
      flow->set_sharing_penalty(0);
      heap.insert(flow, waiting->second, FlowPhase::latency);
    }
  }
}

}  // namespace conclave
