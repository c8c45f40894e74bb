#include "core/variants.hpp"

#include <map>

#include "core/component.hpp"
#include "core/estimate.hpp"

namespace conclave {

namespace {

/// Maps the name of each copy to that of its original. An original that has a copy is mapped to itself.
std::map<std::string_view, std::string_view>& originals_by_version() {
  static std::map<std::string_view, std::string_view> all;
  return all;
}

/// A user's protocol or layer that has taken a built-in name is no version of that component.
std::string_view built_in_stack_name(std::string_view name) {
  return LayerCatalog::built_in_name(ProtocolCatalog::built_in_name(name));
}

}  // namespace

void declare_variant(std::string_view name, std::string_view original) {
  originals_by_version().insert({{name, original}, {original, original}});
}

std::string_view original_of(std::string_view name) {
  const auto found = originals_by_version().find(name);
  return found == originals_by_version().end() ? name : found->second;
}

std::string_view version_in_stack(const NetworkEstimate& estimate, std::string_view group, std::string_view component) {
  for (const auto& [version, original] : originals_by_version())
    if (original == original_of(component) && built_in_stack_name(version) == version &&
        estimate.options(group, version))
      return version;
  return built_in_stack_name(component);
}

const Value* version_options(const NetworkEstimate& estimate, std::string_view group, std::string_view component) {
  return estimate.options(group, version_in_stack(estimate, group, component));
}

}  // namespace conclave
