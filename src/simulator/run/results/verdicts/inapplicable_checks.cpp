#include "simulator/run/results/verdicts/inapplicable_checks.hpp"

#include <algorithm>
#include <span>

#include "core/component.hpp"
#include "core/promises.hpp"

namespace conclave {

bool could_not_apply(std::string_view check, const Value& resolved) {
  const auto items = [](const Value& section, std::string_view key) {
    const Value* list = section.is_map() ? section.find(key) : nullptr;
    return list ? std::span<const Value>(list->items) : std::span<const Value>();
  };
  const auto names_check = [&](const Value& entry) {
    return entry.is_map() ? entry.find(check) != nullptr : entry.text == check;
  };
  if (items(resolved, "agents").empty() || std::ranges::any_of(items(resolved, "checks"), names_check)) return false;

  for (const Value& group : items(resolved, "agents"))
    for (const Value& name : items(group, "stack")) {
      const ComponentInfo* component = find_component(ProtocolKind::kName, name.text);
      if (!component) component = find_component(LayerKind::kName, name.text);
      if (!component || !component->built_in) return false;

      // A scenario has an ordering layer only for the sake of its order.
      const StackRole role = component->traits.stack.role;
      if ((role == StackRole::order || role == StackRole::total_order) &&
          std::ranges::count(promised_checks(promises_of(name.text)), check, &PromisedCheck::name) > 0)
        return false;
    }
  return true;
}

}  // namespace conclave
