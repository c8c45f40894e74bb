#include "tools/explorer/execution/timer_probe.hpp"

#include <algorithm>
#include <bitset>
#include <memory>

#include "core/catalog.hpp"
#include "core/groups/plan_reader.hpp"
#include "core/layer.hpp"
#include "core/reconnections.hpp"

namespace conclave {

class TimerProbe::Recorder final : public Layer, public PlanReader {
 public:
  explicit Recorder(TimerProbe& probe) : probe_(probe) {}

  void read_plan(const StackPlan& plan) override {
    for (std::size_t i = 0; i < plan.layers.size(); i++)
      is_honest_.set(i + 1, plan.layers[i].target<HonestLayer>() != nullptr);
  }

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

  /// The timers of disks, executors, behaviours and the engine are no timeouts.
  bool is_of_stack(TimerKey key) const {
    const std::uint32_t depth = key.layer & ~kSecondTwin;
    return depth == 0 ? key.name != kReconnectionNotice : is_honest_.test(depth);
  }

  TimerProbe& probe_;
  std::bitset<kLayersMax + 1> is_honest_;  ///< The index is the depth of a layer.
};

void TimerProbe::attach(Scenario& scenario) {
  for (const GroupSection& group : scenario.groups) {
    BehaviourFault fault;
    fault.behaviour.name = "timer_probe";
    fault.behaviour.options = Value::map();
    fault.behaviour.make = [this](const Deployment&) -> std::unique_ptr<Layer> {
      return std::make_unique<Recorder>(*this);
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
