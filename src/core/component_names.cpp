#include "core/component_names.hpp"

#include "core/assert.hpp"

namespace conclave {

const ComponentNames::SharedName* ComponentNames::find(std::string_view kind, std::string_view name) const {
  for (const SharedName& shared : shared_)
    if (shared.kind == kind && (shared.name == name || shared.second_name == name)) return &shared;
  return nullptr;
}

void ComponentNames::set_yielded(std::string_view kind, std::string_view name, bool is_yielded) {
  CONCLAVE_ASSERT(find(kind, name) && find(kind, name)->is_yielded != is_yielded);
  for (SharedName& shared : shared_)
    if (shared.kind == kind && shared.name == name) shared.is_yielded = is_yielded;
}

std::string_view ComponentNames::yield(std::string_view kind, std::string_view name) {
  if (!find(kind, name))
    shared_.push_back({std::string(kind), std::string(name), std::string(kBuiltInPrefix).append(name)});
  set_yielded(kind, name, true);
  return built_in_name(kind, name);
}

void ComponentNames::reclaim(std::string_view kind, std::string_view name) {
  set_yielded(kind, name, false);
}

std::string_view ComponentNames::built_in_name(std::string_view kind, std::string_view name) const {
  const SharedName* shared = find(kind, name);
  return shared && shared->is_yielded ? shared->second_name : name;
}

std::string_view ComponentNames::usual_name(std::string_view kind, std::string_view name) const {
  const SharedName* shared = find(kind, name);
  return shared ? shared->name : name;
}

std::optional<ComponentAuthor> ComponentNames::owner(std::string_view kind, std::string_view name) const {
  const SharedName* shared = find(kind, name);
  if (!shared) return std::nullopt;
  return shared->is_yielded && name == shared->name ? ComponentAuthor::user : ComponentAuthor::built_in;
}

ComponentNames& component_names() {
  static ComponentNames names;
  return names;
}

}  // namespace conclave
