#include "simulator/run/judge/run_instances.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/assert.hpp"
#include "core/faults/fault_events.hpp"
#include "core/groups/group_addressed.hpp"
#include "core/work/run_end.hpp"

namespace conclave {

namespace {

RunFacts facts_with(const RunFacts& run, const Roster& roster, WorkRecorder* work) {
  return {roster, run.seed, run.heal_at, run.stop_at, run.signatures, run.estimate, run.faults, work};
}

}  // namespace

ObserverFacts::ObserverFacts(const RunFacts& facts, const Roster& planned)
    : shared_(facts),
      for_users_(facts_with(facts, facts.roster, facts.work ? &stand_in_ : nullptr)),
      with_planned_roster_(facts_with(facts, planned, for_users_.work)) {}

const RunFacts& ObserverFacts::of(std::string_view kind, std::string_view name) const {
  const ComponentInfo* component = find_component(kind, name);
  const CoveredAgents covers = component ? component->traits.covers : CoveredAgents::undeclared;
  if (covers == CoveredAgents::benign_only) return with_planned_roster_;
  return component && component->built_in ? shared_ : for_users_;
}

RunPart::RunPart(const ObserverFacts& run, const FamilyInstance* instance, std::span<const std::size_t> groups)
    : instance_(instance),
      roster_(run.shared().roster.part(groups)),
      planned_roster_(run.planned_roster().part(groups)),
      facts_(facts_with(run.shared(), roster_, &work_), planned_roster_) {}

EventRouter::EventRouter(const ObserverFacts& run, std::string_view family)
    : run_(run), family_(family), part_of_(run.shared().roster.size()) {}

void EventRouter::add_part(const FamilyInstance* instance, std::span<const std::size_t> groups) {
  RunPart& part = parts_.emplace_back(run_, instance, groups);
  for (const Group& group : part.roster_.groups())
    for (const AgentId id : group.agents) {
      CONCLAVE_ASSERT(!part_of_[index(id)]);
      part_of_[index(id)] = &part;
    }
}

void EventRouter::prepare() {
  for (RunPart& part : parts_) {
    part.routes_ = {};
    for (Observer* observer : part.observers_) part.routes_.add(*observer);
    interests_ = interests_ | part.routes_.interests();
  }
}

bool EventRouter::follows_agent(AgentId agent) const {
  const RunPart* part = part_of_[index(agent)];
  return part && part->routes_.follows_agent(agent);
}

void EventRouter::observe(const Event& event) {
  if (event.kind == EventKind::emitted) {
    if (const auto* addressed = event.record->as<GroupAddressed>()) return address(event.agent, addressed->group_first);
    if (event.record->as<RunEndRequested>()) {
      for (RunPart& part : parts_) part.routes_.notify(event);
      return;
    }
  }

  if (const auto guest = guests_.find(event.agent); guest != guests_.end() && route_of_guest(event, guest->second))
    return;
  if (RunPart* part = part_of_[index(event.agent)]) part->routes_.notify(event);
}

void EventRouter::address(AgentId guest, AgentId group_first) {
  RunPart* part = index(group_first) < part_of_.size() ? part_of_[index(group_first)] : nullptr;
  if (!part || part == part_of_[index(guest)]) return;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, part->roster_.group_of(group_first).protocol);
  if (!protocol || protocol->family != family_) return;

  Guest& known = guests_[guest];
  known.next = part;
  known.hosts.insert(index(part->roster_.groups().front().agents.first));
}

bool EventRouter::route_of_guest(const Event& event, Guest& guest) {
  const bool emitted = event.kind == EventKind::emitted;
  // A crash loses the guest's requests to every instance.
  if (emitted ? event.record->as<FaultInjected>() != nullptr
              : event.kind == EventKind::stopped || event.kind == EventKind::restarted) {
    for (const std::uint32_t host : guest.hosts) part_of_[host]->routes_.notify(event);
    return false;
  }

  if (!emitted || !guest.next) return false;
  std::exchange(guest.next, nullptr)->routes_.notify(event);
  return true;
}

JudgedPart judged_part(const ComponentInfo& component) {
  const JudgedPart declared = component.traits.instance.part;
  if (declared != JudgedPart::undeclared) return declared;
  return component.built_in ? JudgedPart::instance : JudgedPart::run;
}

const FamilyInstances& RunInstances::of(std::string_view family) {
  const auto known = families_.find(family);
  return known != families_.end() ? known->second : families_.emplace(family, finder_.of(family)).first->second;
}

RunInstances::Division RunInstances::by_instance(const FamilyInstances& instances) const {
  Division division;
  std::vector<bool> placed(roster().groups().size());
  for (const FamilyInstance& instance : instances.all) {
    division.emplace_back(&instance, instance.groups);
    for (const std::size_t group : instance.groups) placed[group] = true;
  }

  std::vector<std::size_t> others;
  for (std::size_t group = 0; group < placed.size(); group++)
    if (!placed[group]) others.push_back(group);
  if (!others.empty()) division.emplace_back(nullptr, std::move(others));
  return division;
}

RunInstances::Division RunInstances::by_group(const FamilyInstances& instances) const {
  Division division;
  for (const auto& [instance, groups] : by_instance(instances)) {
    const auto first = static_cast<std::ptrdiff_t>(division.size());
    for (const std::size_t position : groups) {
      const Group& group = roster().groups()[position];
      const bool leads = instance && group.name == instance->name;
      if (!leads && (group.agents.count == 0 || traits_of(ProtocolKind::kName, group.protocol).client)) continue;
      division.emplace(leads ? division.begin() + first : division.end(), instance, std::vector{position});
    }
  }
  return division;
}

std::vector<RunPart*> RunInstances::parts(std::string_view family, JudgedPart judged) {
  if (judged == JudgedPart::run || roster().groups().size() < 2) return {};

  const auto [router, fresh] = routers_.try_emplace({family, judged});
  if (const FamilyInstances& instances = of(family); fresh) {
    const Division division = judged == JudgedPart::group ? by_group(instances)
                              : instances.has_several()   ? by_instance(instances)
                                                          : Division();
    if (division.size() > 1) {
      router->second = std::make_unique<EventRouter>(facts_, family);
      for (const auto& [instance, groups] : division) router->second->add_part(instance, groups);
    }
  }

  std::vector<RunPart*> all;
  if (router->second)
    for (RunPart& part : router->second->parts()) all.push_back(&part);
  return all;
}

void RunInstances::subscribe(std::vector<Observer*>& observers) {
  for (const auto& [key, router] : routers_) {
    if (!router) continue;
    router->prepare();
    observers.push_back(router.get());
  }
}

std::vector<Advisory> RunInstances::notes() const {
  std::vector<Advisory> all;
  for (const auto& [family, instances] : families_)
    if (!instances.joined_by.empty())
      all.emplace_back("one_instance",
                       fmt::format("all groups of the {} family are judged as one instance, because the protocol of "
                                   "`{}` does not say which of them it uses; declare its trait `joins`",
                                   family, instances.joined_by),
                       NamedValues{{"family", family}, {"group", instances.joined_by}});
  return all;
}

}  // namespace conclave
