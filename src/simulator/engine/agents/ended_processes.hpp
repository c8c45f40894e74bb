// Records which agents have no process that could receive a transfer. Several faults can hold one agent down at a time.
#pragma once

#include <cstdint>
#include <map>

#include "core/hosting/work_control.hpp"

namespace conclave {

class EndedProcesses {
 public:
  void apply(AgentId agent, const WorkControl& control) {
    using Action = WorkControl::Action;
    const std::uint32_t own = control.key.layer;
    if (control.action == Action::end_process) twins_[agent][own] |= control.twins;
    if (control.action != Action::restart_process && control.action != Action::replace_process) return;
    for (auto& [layer, twins] : twins_[agent])
      if (layer == own || (layer < own && control.action == Action::replace_process)) twins &= ~control.twins;
  }

  bool is_down(AgentId agent) const {
    const auto known = twins_.find(agent);
    if (known == twins_.end()) return false;
    int all = 0;
    for (const auto& [layer, twins] : known->second) all |= twins;
    return all == WorkControl::kBoth;
  }

 private:
  /// The instances of each agent that are down, as bits of WorkControl::Twins, by the layer that has ended them.
  std::map<AgentId, std::map<std::uint32_t, int>> twins_;
};

}  // namespace conclave
