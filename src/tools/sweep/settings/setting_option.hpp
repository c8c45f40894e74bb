// Finds the option of a component that the path of a setting names.
#pragma once

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/component.hpp"

namespace conclave {

/// Returns the last two parts of a path such as `agents.GROUP.COMPONENT.OPTION`.
inline std::pair<std::string_view, std::string_view> component_and_option(std::string_view path) {
  const std::size_t dot = path.rfind('.');
  const std::string_view section = path.substr(0, dot);
  return {section.substr(section.rfind('.') + 1), path.substr(dot + 1)};
}

/// Returns null unless a protocol or layer has this option, and has marked it with `derived_for_each_agent`.
inline const ParamTable::Param* option_derived_for_each_agent(std::string_view component, std::string_view option) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, component);
  if (!info) info = find_component(LayerKind::kName, component);
  if (!info) return nullptr;

  const auto& params = info->params->params();
  const auto found = std::ranges::find(params, option, &ParamTable::Param::name);
  return found != params.end() && found->default_of_agent ? &*found : nullptr;
}

}  // namespace conclave
