#include "lab/agent_host.hpp"

#include "core/stack.hpp"
#include "core/work_control.hpp"
#include "host/disk_layer.hpp"
#include "host/disk_section.hpp"

namespace conclave::lab {

namespace {

MakeLayer disk_of(const Component& disk, const std::shared_ptr<bool>& rebooting) {
  Diagnostics diagnostics;
  auto section = std::make_shared<const DiskSection>(DiskSection::read(disk.options, diagnostics));
  if (!diagnostics.empty()) throw LabError(diagnostics.text(disk.name, {}));
  return disk_layer(std::move(section), [rebooting](AgentId, Time, Time) { return *rebooting; });
}

}  // namespace

AgentHost::AgentHost(const Roster& roster, const KeyRing& keys, std::uint64_t seed, AgentId id,
                     std::vector<Component> components)
    : stack(std::move(components)),
      roster_(roster),
      seed_(seed),
      id_(id),
      random_(Stream(seed, "agent").child(index(id))),
      crypto_(keys, id, CryptoCost{}) {}

void AgentHost::build(std::size_t instances) {
  const Deployment deployment{roster_, roster_.group_of(id_), id_, seed_};
  StackPlan honest{.protocol = choose<ProtocolCatalog>(stack.back(), deployment).make, .layers = {}};
  MakeLayer disk;
  for (auto layer = std::next(stack.rbegin()); layer != stack.rend(); ++layer) {
    if (layer->name == "disk") {
      disk = disk_of(*layer, rebooting_);
      if (&*layer != &stack.front()) honest.layers.push_back(disk);
      continue;
    }
    if (is_disk_fault(layer->name) && !disk) throw LabError("`" + layer->name + "` needs a `disk` inside it");
    const bool is_behaviour = !LayerCatalog::has(layer->name) && BehaviourCatalog::has(layer->name);
    honest.layers.push_back(is_behaviour ? choose<BehaviourCatalog>(*layer, deployment).make
                                         : choose<LayerCatalog>(*layer, deployment).make);
  }
  std::vector<std::string> names;
  for (const Component& element : stack) names.push_back(element.name);
  const bool disk_outermost = stack.front().name == "disk";  // then `behaviours` are placed as in a scenario
  if (disk_outermost) names.erase(names.begin());
  for (const Component& behaviour : behaviours)
    if (is_disk_fault(behaviour.name) && !disk_outermost)
      throw LabError("`" + behaviour.name + "` needs a stack that begins with `disk`");
  std::vector<BehaviourCatalog::Chosen> chosen;
  for (const Component& behaviour : behaviours) chosen.push_back(choose<BehaviourCatalog>(behaviour, deployment));
  std::vector<const BehaviourCatalog::Chosen*> innermost_first;
  for (auto each = chosen.rbegin(); each != chosen.rend(); ++each) innermost_first.push_back(&*each);
  const auto plan = std::make_shared<const StackPlan>(
      with_behaviours(honest, names, innermost_first, disk_outermost ? disk : MakeLayer()));
  for (std::size_t i = 0; i < instances; i++) instances_.push_back(make_stack(plan, deployment));
}

void mark_behaviour(Roster& roster, AgentId id, const Component& behaviour) {
  roster.mark(id, fault_class_of(behaviour.name));
  if (!BehaviourCatalog::has(behaviour.name)) return;
  Diagnostics reported_by_build;
  const TimeWindow window = BehaviourCatalog::configure(behaviour.name, behaviour.options, reported_by_build).window;
  roster.plan_fault(id, {behaviour.name, window});
}

void AgentHost::step(Instance instance, Time now, const Input& input, Driver& driver) {
  Outbox out;
  instances_.at(instance)->step({id_, now, roster_.group_of(id_).agents, roster_, random_, crypto_}, input, out);
  driver.stepped(id_, out);
  for (const Effect& effect : out.effects()) {
    std::visit(Overload{
                   [&](const Send& send) { driver.send(id_, instance, send); },
                   [&](const SetTimer& set) {
                     const Timer timer{now + set.after, ++timers_set_};
                     const bool replaced = !timers_.insert_or_assign({instance, set.key}, timer).second;
                     driver.timer_set(id_, instance, set.key, timer, replaced);
                   },
                   [&](const CancelTimer& cancel) {
                     if (timers_.erase({instance, cancel.key})) driver.timer_cancelled(id_, cancel.key);
                   },
                   [&](const Emit& emit) {
                     if (emit.event->as<WorkControl>()) return;  // a script ends work itself
                     driver.record({.time = now,
                                    .agent = id_,
                                    .number = events_++,
                                    .kind = EventKind::emitted,
                                    .type = emit.event->type,
                                    .record = emit.event});
                   },
                   [&](const auto&) { driver.start_work(id_, effect); },
               },
               effect);
  }
}

void AgentHost::fire(Instance instance, Time now, TimerKey key, Driver& driver) {
  timers_.erase({instance, key});
  step(instance, now, TimerFired{key}, driver);
}

void AgentHost::restart(Time now, Driver& driver) {
  timers_.clear();
  *rebooting_ = true;
  for (Instance instance = 0; instance < instances_.size(); instance++) step(instance, now, Restarted{}, driver);
  *rebooting_ = false;
}

}  // namespace conclave::lab
