#include "unit/lab/agent_host.hpp"

#include <algorithm>

#include "core/groups/stack.hpp"
#include "core/host/disk_layer.hpp"
#include "core/host/disk_section.hpp"
#include "core/hosting/work_control.hpp"
#include "unit/lab/timed_process.hpp"

namespace conclave::lab {

namespace {

MakeLayer disk_of(const Component& disk, const std::shared_ptr<bool>& rebooting, std::shared_ptr<Process> process) {
  Diagnostics diagnostics;
  auto section = std::make_shared<const DiskSection>(DiskSection::read(disk.options, diagnostics));
  if (!diagnostics.empty()) throw LabError(diagnostics.text(disk.name, {}));
  return disk_layer(
      std::move(section), [rebooting](AgentId, Time, Time) { return *rebooting; }, std::move(process));
}

bool names_behaviour(const Component& part) {
  return !LayerCatalog::has(part.name) && BehaviourCatalog::has(part.name);
}

/// Gives the stops among the parts to the process, which is made for the first, and returns the other parts.
std::vector<Component> without_stops(const std::vector<Component>& parts, const Deployment& deployment, bool has_disk,
                                     std::shared_ptr<Process>& process) {
  std::vector<Component> others;
  for (const Component& part : parts) {
    std::optional<StopPlan> stop;
    if (names_behaviour(part)) stop = stop_plan_of(choose<BehaviourCatalog>(part, deployment), deployment);
    if (!stop || (is_disk_fault(part.name) && !only_kills(part.name) && !has_disk)) {
      others.push_back(part);
      continue;
    }
    if (!process) process = std::make_shared<Process>(has_disk);
    process->add_stop(std::move(*stop), std::nullopt, nullptr);
  }
  return others;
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
  for (std::size_t i = 0; i < instances; i++) instances_.push_back(make_instance());
}

std::unique_ptr<Protocol> AgentHost::make_instance() const {
  const Deployment deployment{roster_, roster_.group_of(id_), id_, seed_};
  const bool has_disk = std::ranges::count(stack, "disk", &Component::name) > 0;
  std::shared_ptr<Process> process;
  const std::vector<Component> parts = without_stops(stack, deployment, has_disk, process);
  const std::vector<Component> around = without_stops(behaviours, deployment, has_disk, process);
  StackPlan honest{.protocol = choose<ProtocolCatalog>(parts.back(), deployment).make, .layers = {}};
  MakeLayer disk;
  for (auto layer = std::next(parts.rbegin()); layer != parts.rend(); ++layer) {
    if (layer->name == "disk") {
      disk = disk_of(*layer, rebooting_, process);
      if (&*layer != &parts.front()) honest.layers.push_back(disk);
      continue;
    }
    if (is_disk_fault(layer->name) && !disk) throw LabError("`" + layer->name + "` needs a `disk` inside it");
    honest.layers.push_back(names_behaviour(*layer) ? choose<BehaviourCatalog>(*layer, deployment).make
                                                    : choose<LayerCatalog>(*layer, deployment).make);
  }
  std::vector<std::string> names;
  for (const Component& element : parts) names.push_back(element.name);
  const bool disk_outermost = parts.front().name == "disk";  // then `behaviours` are placed as in a scenario
  if (disk_outermost) names.erase(names.begin());
  std::vector<BehaviourCatalog::Chosen> chosen;
  for (const Component& behaviour : around) {
    if (is_disk_fault(behaviour.name) && !disk_outermost)
      throw LabError("`" + behaviour.name + "` needs a stack that begins with `disk`");
    chosen.push_back(choose<BehaviourCatalog>(behaviour, deployment));
  }
  std::vector<const BehaviourCatalog::Chosen*> innermost_first;
  for (auto each = chosen.rbegin(); each != chosen.rend(); ++each) innermost_first.push_back(&*each);
  const bool replaces = process && process->needs_restart_layer();
  if (!disk_outermost) disk = replaces ? restart_layer(process) : MakeLayer();
  const auto plan = std::make_shared<const StackPlan>(with_behaviours(honest, names, innermost_first, disk));
  if (!process) return make_stack(plan, deployment);
  // The restart layer sets no timers, so if it is outermost, the first stop may share its number.
  process->set_height(static_cast<std::uint32_t>(plan->layers.size()) - (replaces && around.empty() ? 1 : 0));
  return std::make_unique<TimedProcess>(process, make_stack(plan, deployment));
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
