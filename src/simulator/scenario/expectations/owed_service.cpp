#include "simulator/scenario/expectations/owed_service.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/promises.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/groups/instances.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// The checks that the stack promises for the work of this component. A protocol's include those of its family's
/// layers.
std::set<std::string_view> checks_promised_for(const ComponentInfo& serving, const GroupSection& group) {
  std::set<std::string_view> names;
  for (const StackComponent& component : stack_components(group))
    if (component.info == &serving || (serving.kind == ProtocolKind::kName && component.info->family == serving.family))
      for (const PromisedCheck& check : promised_checks(promises_of(component.info->name))) names.insert(check.name);
  return names;
}

/// Returns the service with the component's liveness check, or else with the first check that its protocol promises.
std::optional<OwedService> service_of_component(const ComponentInfo& serving, std::size_t owner,
                                                const Scenario& scenario) {
  const GroupSection& group = scenario.groups[owner];
  const std::set<std::string_view> promised = checks_promised_for(serving, group);

  std::optional<OwedService> first;
  for (std::size_t i = 0; i < scenario.checks.size(); i++) {
    const CheckerCatalog::Chosen& check = scenario.checks[i];
    const bool applies = promised.empty() || serving.traits.serves.empty()
                             ? traits_of(CheckerKind::kName, check.name).checker.judges_marked_work
                             : promised.contains(check.name);
    if (!applies || option_in<std::string>(&check.options, "group").value_or(group.name) != group.name) continue;

    if (traits_of(CheckerKind::kName, check.name).checker.property == PropertyKind::liveness)
      return OwedService{serving.traits.serves, owner, i, true, serving.family};
    if (!first && serving.kind == ProtocolKind::kName && is_promised_check(scenario, i))
      first = OwedService{serving.traits.serves, owner, i, false, serving.family};
  }
  return first;
}

std::vector<AgentRange> servers_of_service(const OwedService& service, const Scenario& scenario) {
  const auto asks = [&](const StackComponent& component) {
    const Traits& traits = component.info->traits;
    return traits.client || traits.instance.leads || traits.submits_jobs ||
           (component.info->kind == LayerKind::kName && !service.kind.empty() && traits.serves == service.kind);
  };

  std::vector<AgentRange> servers, all;
  for (const std::size_t position : service.groups) {
    const GroupSection& group = scenario.groups[position];
    all.push_back(scenario.roster.groups()[position].agents);
    if (group.count > 0 && !group.workload && std::ranges::none_of(stack_components(group), asks))
      servers.push_back(all.back());
  }
  return servers.empty() ? all : servers;
}

/// The instances of one family, by group.
class InstancesByGroup {
 public:
  InstancesByGroup(const Scenario& scenario, std::string_view family)
      : instances_(InstanceFinder(scenario).of(family)), positions_(scenario.groups.size()) {
    for (std::size_t i = 0; i < instances_.all.size(); i++)
      for (const std::size_t group : instances_.all[i].groups) positions_[group] = i;
  }

  /// Returns the groups of this group's instance. A group outside every instance can work with all others.
  std::vector<std::size_t> groups_with(std::size_t group) const {
    if (positions_[group]) return instances_.all[*positions_[group]].groups;
    std::vector<std::size_t> all(positions_.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    return all;
  }
  std::optional<std::size_t> instance_of(std::size_t group) const { return positions_[group]; }
  bool are_apart(std::size_t group, std::size_t other) const {
    return positions_[group] && positions_[other] && positions_[group] != positions_[other];
  }

 private:
  FamilyInstances instances_;
  std::vector<std::optional<std::size_t>> positions_;
};

}  // namespace

std::vector<OwedService> owed_services(const Scenario& scenario) {
  std::map<std::string_view, InstancesByGroup> families;
  std::map<std::tuple<std::string_view, std::string_view, std::optional<std::size_t>>, OwedService> found;
  for (std::size_t group = 0; group < scenario.groups.size(); group++)
    for (const StackComponent& component : stack_components(scenario.groups[group])) {
      const bool may_mark =
          component.info->kind == ProtocolKind::kName && !component.info->built_in && scenario.groups[group].workload;
      if (component.info->traits.serves.empty() && !may_mark) continue;
      const std::optional<OwedService> service = service_of_component(*component.info, group, scenario);
      if (!service) continue;

      const InstancesByGroup& instances =
          families.try_emplace(service->family, scenario, service->family).first->second;
      OwedService& known =
          found.try_emplace({service->kind, service->family, instances.instance_of(group)}, *service).first->second;
      if (service->has_liveness && !known.has_liveness) known = *service;
    }

  std::vector<OwedService> all;
  for (auto& [key, service] : found) {
    const InstancesByGroup& instances = families.at(service.family);
    service.groups = instances.groups_with(service.owner);
    service.servers = servers_of_service(service, scenario);
    for (std::size_t group = 0; group < scenario.groups.size(); group++)
      service.is_apart.push_back(instances.are_apart(service.owner, group));
    all.push_back(std::move(service));
  }
  return all;
}

}  // namespace conclave
