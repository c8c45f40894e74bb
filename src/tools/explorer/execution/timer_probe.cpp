#include "tools/explorer/execution/timer_probe.hpp"

#include <algorithm>
#include <memory>

#include "core/catalog.hpp"
#include "core/groups/execution.hpp"
#include "core/layer.hpp"
#include "core/messages/rule_stack.hpp"

namespace conclave {

class TimerProbe::Recorder final : public Layer {
 public:
  Recorder(TimerProbe& probe, std::size_t layers, bool has_executor)
      : probe_(probe), layers_(layers + (has_executor ? 1 : 0)), has_executor_(has_executor) {}

 private:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (probe_.latest_input_) *probe_.latest_input_ = view.now;
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* set = std::get_if<SetTimer>(&wanted); set && is_of_stack(set->key))
      probe_.set(view.self, set->key, view.now, std::clamp(set->after, Duration::zero(), kLongestDuration));
    if (const auto* cancel = std::get_if<CancelTimer>(&wanted)) probe_.end(view.self, cancel->key, view.now);
    out.put(wanted);
  }

  /// Timers above the stack's layers belong to the disk and its faults. An executor is the innermost layer.
  bool is_of_stack(TimerKey key) const {
    const std::uint32_t depth = key.layer & ~kSecondTwin;
    return depth <= layers_ && !(has_executor_ && depth == 1);
  }

  TimerProbe& probe_;
  const std::size_t layers_;
  const bool has_executor_;
};

void TimerProbe::attach(Scenario& scenario) {
  for (const GroupSection& group : scenario.groups) {
    BehaviourFault fault;
    fault.behaviour.name = "timer_probe";
    fault.behaviour.options = Value::map();
    const std::size_t layers = group.layers.size() + (rule_layer_position(scenario.resolved, group.stack) ? 1 : 0);
    fault.behaviour.make = [this, layers](const Deployment& deployment) -> std::unique_ptr<Layer> {
      return std::make_unique<Recorder>(*this, layers, execution_of(deployment.estimate, deployment.group).has_value());
    };
    for (const AgentId id : scenario.roster.find(group.name)->agents) fault.agents.push_back(id);
    scenario.faults.insert(scenario.faults.begin(), std::move(fault));  // inside the other behaviours
  }
}

void TimerProbe::end(AgentId agent, TimerKey key, Time now) {
  if (const auto known = latest_.extract({agent, key})) {
    Time& ended = settings_[known.mapped()].ended;
    ended = std::min(ended, now);
  }
}

void TimerProbe::set(AgentId agent, TimerKey key, Time now, Duration length) {
  end(agent, key, now);
  if (settings_.size() == kSettingsMax || length < shortest_) return;
  latest_[{agent, key}] = settings_.size();
  settings_.push_back({agent, key, now, now + length, now + length});
}

std::vector<Time> deadlines_at(std::span<const TimerSetting> settings, Time at, Duration window) {
  std::vector<Time> all, distinct;
  for (const TimerSetting& setting : settings) {
    if (setting.at > at + window) break;
    if (setting.ended >= at && setting.deadline > at + window) all.push_back(setting.deadline);
  }
  std::ranges::sort(all);

  for (const Time deadline : all)
    if (distinct.empty() || deadline > distinct.back() + window) distinct.push_back(deadline);
  return distinct;
}

}  // namespace conclave
