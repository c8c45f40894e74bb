#include "core/component.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/catalog.hpp"
#include "core/roster.hpp"
#include "core/user_error.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

std::vector<ComponentInfo>& components() {
  static std::vector<ComponentInfo> all;
  return all;
}

/// The components are sorted by kind and name. Returns the first that is not before these.
std::vector<ComponentInfo>::iterator component_position(std::string_view kind, std::string_view name) {
  const auto key = [](const ComponentInfo& component) { return std::pair(component.kind, component.name); };
  return std::ranges::lower_bound(components(), std::pair(kind, name), {}, key);
}

}  // namespace

const std::vector<ComponentInfo>& all_components() {
  return components();
}

void note_component(const ComponentInfo& info) {
  if (find_component(info.kind, info.name)) {
    fmt::print(stderr, "internal error: two components are the {} \"{}\"\n", info.kind, info.name);
    std::abort();
  }
  ComponentInfo& added = *components().insert(component_position(info.kind, info.name), info);
  if (original_of(info.name) != info.name) added.built_in = true;  // a copy is judged like its original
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
  const auto found = component_position(kind, name);
  return found != components().end() && found->kind == kind && found->name == name ? &*found : nullptr;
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
