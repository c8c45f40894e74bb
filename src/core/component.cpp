#include "core/component.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>

#include "core/catalog.hpp"
#include "core/roster.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

std::vector<ComponentInfo>& components() {
  static std::vector<ComponentInfo> all;
  return all;
}

}  // namespace

const std::vector<ComponentInfo>& all_components() {
  return components();
}

void note_component(const ComponentInfo& info) {
  std::vector<ComponentInfo>& all = components();
  const auto key = [](const ComponentInfo& component) { return std::pair(component.kind, component.name); };
  const auto at =
      std::lower_bound(all.begin(), all.end(), key(info),
                       [&](const ComponentInfo& component, const auto& wanted) { return key(component) < wanted; });
  if (at != all.end() && key(*at) == key(info)) {
    fmt::print(stderr, "internal error: two components are the {} \"{}\"\n", info.kind, info.name);
    std::abort();
  }
  ComponentInfo& added = *all.insert(at, info);
  // Facts that can be declared in two ways.
  added.crash_faults_only = info.crash_faults_only || info.traits.replica.quorum == QuorumRule::majority;
  if (info.kind == LayerKind::kName && info.family == "gossip" && info.traits.stack.role == StackRole::undeclared)
    added.traits.stack.role = StackRole::dissemination;
}

void note_declared_component(const ComponentInfo& info, bool taken) {
  if (taken) {
    const std::string_view source = find_component(info.kind, info.name)->source;
    throw UserError(fmt::format("there already is a {} named `{}`, {}{}", info.kind, info.name,
                                source.empty() ? "which is built in" : "declared in ", source));
  }
  std::erase_if(components(),
                [&](const ComponentInfo& known) { return known.kind == info.kind && known.name == info.name; });
  note_component(info);
}

const ComponentInfo* find_component(std::string_view kind, std::string_view name) {
  for (const ComponentInfo& component : components())
    if (component.kind == kind && component.name == name) return &component;
  return nullptr;
}

const Traits& traits_of(std::string_view kind, std::string_view name) {
  static constexpr Traits kUndeclared;
  const ComponentInfo* info = find_component(kind, name);
  return info ? info->traits : kUndeclared;
}

FaultClass fault_class_of(std::string_view behaviour) {
  const ComponentInfo* info = find_component(BehaviourKind::kName, behaviour);
  return info && info->benign ? FaultClass::benign : FaultClass::byzantine;
}

template class Catalog<ProtocolKind>;
template class Catalog<LayerKind>;
template class Catalog<BehaviourKind>;
template class Catalog<LinkKind>;
template class Catalog<CheckerKind>;
template class Catalog<OutcomeKind>;

}  // namespace conclave
