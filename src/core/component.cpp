#include "core/component.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/catalog.hpp"
#include "core/new_checkers.hpp"
#include "core/replaceable_components.hpp"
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

struct NewChecker {
  std::string second_name;
  ComponentInfo info{};
  NewCheckerCatalog::Configure configure = nullptr;
  bool has_yielded = false;

  /// Requires that the name is free.
  void declare_as(std::string_view name) {
    ComponentInfo named = info;
    named.name = name;
    has_yielded = name == second_name;
    CheckerCatalog::declare(named, info.params.make(), [this, name](const Value& written, Diagnostics& diagnostics) {
      CheckerCatalog::Chosen chosen = configure(second_name, written, diagnostics);
      chosen.name = name;
      return chosen;
    });
  }
};

/// The key is the name that the checker has unless it yields.
std::map<std::string_view, NewChecker>& new_checkers() {
  static std::map<std::string_view, NewChecker> all;
  return all;
}

/// The function that withdraws each replaceable component, by its kind and name.
auto& replaceable_components() {
  static std::map<std::pair<std::string_view, std::string_view>, void (*)(std::string_view)> all;
  return all;
}

bool takes_name_of_new_component(const ComponentInfo& info) {
  if (info.built_in) return false;
  if (info.kind == CheckerKind::kName) return NewCheckerCatalog::yield_name(info.name);
  // A component that a scenario declares is withdrawn after its run, and later runs would then lack the built-in one.
  if (!info.source.empty()) return false;
  const auto replaced = replaceable_components().extract({info.kind, info.name});
  if (!replaced) return false;
  replaced.mapped()(info.name);
  forget_component(info.kind, info.name);
  return true;
}

}  // namespace

void allow_replacement(std::string_view kind, std::string_view name, void (*withdraw)(std::string_view name)) {
  replaceable_components()[{kind, name}] = withdraw;
}

const std::vector<ComponentInfo>& all_components() {
  return components();
}

void note_component(const ComponentInfo& info) {
  if (find_component(info.kind, info.name) && !takes_name_of_new_component(info)) {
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
  if (taken && !takes_name_of_new_component(info)) {
    const std::string_view source = find_component(info.kind, info.name)->source;
    throw UserError(fmt::format("there already is a {} named `{}`, {}{}", info.kind, info.name,
                                source.empty() ? "which is built in" : "declared in ", source));
  }
  forget_component(info.kind, info.name);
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

std::string_view NewCheckerCatalog::make_second_name(std::string_view name) {
  return new_checkers().try_emplace(name, NewChecker{fmt::format("built_in_{}", name)}).first->second.second_name;
}

bool NewCheckerCatalog::publish(std::string_view name, Configure configure) {
  NewChecker& checker = new_checkers().at(name);
  checker.info = *find_component(CheckerKind::kName, checker.second_name);
  checker.configure = configure;
  forget_component(CheckerKind::kName, checker.second_name);
  checker.declare_as(CheckerCatalog::has(name) ? checker.second_name : name);
  return true;
}

bool NewCheckerCatalog::yield_name(std::string_view name) {
  const auto found = new_checkers().find(name);
  if (found == new_checkers().end() || found->second.has_yielded) return false;
  CheckerCatalog::withdraw(name);
  forget_component(CheckerKind::kName, name);
  found->second.declare_as(found->second.second_name);
  return true;
}

void NewCheckerCatalog::reclaim_names() {
  for (auto& [name, checker] : new_checkers()) {
    if (CheckerCatalog::has(name)) continue;
    CheckerCatalog::withdraw(checker.second_name);
    checker.declare_as(name);
  }
}

std::string_view NewCheckerCatalog::current_name(std::string_view name) {
  const auto found = new_checkers().find(name);
  return found != new_checkers().end() && found->second.has_yielded ? found->second.second_name : name;
}

template class Catalog<ProtocolKind>;
template class Catalog<LayerKind>;
template class Catalog<BehaviourKind>;
template class Catalog<LinkKind>;
template class Catalog<CheckerKind>;
template class Catalog<OutcomeKind>;

}  // namespace conclave
