#include "core/component.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/catalog.hpp"
#include "core/component_names.hpp"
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

void forget_component(std::string_view kind, std::string_view name) {
  if (find_component(kind, name)) components().erase(component_position(kind, name));
}

/// Lists a component under a further name, in place of a withdrawn one. That text must live as long as the process.
void copy_component(std::string_view kind, std::string_view from, std::string_view to) {
  ComponentInfo copy = *find_component(kind, from);
  copy.name = to;
  forget_component(kind, to);
  note_component(copy);
}

}  // namespace

std::string_view catalog_detail::yield_name(const ComponentInfo& added) {
  const std::string_view second_name = component_names().yield(added.kind, added.name);
  declare_variant(second_name, component_names().usual_name(added.kind, second_name));

  if (!added.built_in) {
    copy_component(added.kind, added.name, second_name);
    forget_component(added.kind, added.name);
  }
  return second_name;
}

void catalog_detail::reclaim_name(std::string_view kind, std::string_view name) {
  const std::string_view second_name = built_in_component_name(kind, name);
  copy_component(kind, second_name, component_names().usual_name(kind, second_name));
  component_names().reclaim(kind, name);
}

bool catalog_detail::begin_declarations(bool built_in) {
  component_names().set_author(built_in ? ComponentAuthor::built_in : ComponentAuthor::user);
  return true;
}

std::string_view built_in_component_name(std::string_view kind, std::string_view name) {
  return component_names().built_in_name(kind, name);
}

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
                                source.empty() ? "which is part of the program" : "declared in ", source));
  }
  forget_component(info.kind, info.name);
  note_component(info);
  catalog_detail::begin_declarations(info.built_in);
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
