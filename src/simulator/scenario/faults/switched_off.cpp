#include "simulator/scenario/faults/switched_off.hpp"

#include <string>
#include <string_view>

#include "core/behaviour.hpp"
#include "core/faults/fault_options.hpp"
#include "core/setting_scope.hpp"

namespace conclave {

namespace {

template <class Quantity>
bool is_stated_zero(const Value* value) {
  Diagnostics reported_elsewhere;
  return value && ParamType<Quantity>::read(*value, reported_elsewhere) == Quantity();
}

bool meets_off_condition(std::string_view kind, const std::string& fault, const Value& options) {
  const std::string& condition = fault_options_of(kind, fault).off_if;
  return !condition.empty() && SettingScope(options, find_component(kind, fault)->params).holds(condition);
}

}  // namespace

/// In a user's behaviour, `probability` only selects messages, so its timers can still act.
bool is_switched_off(const BehaviourCatalog::Chosen& behaviour) {
  return meets_off_condition(BehaviourKind::kName, behaviour.name, behaviour.options) ||
         (is_stated_zero<Probability>(behaviour.options.find("probability")) &&
          find_component(BehaviourKind::kName, behaviour.name)->built_in);
}

bool is_switched_off(const LinkCatalog::Chosen& rule) {
  return meets_off_condition(LinkKind::kName, rule.name, rule.options);
}

bool has_zero_length(const Value& entry) {
  return entry.is_map() && is_stated_zero<Duration>(entry.find("lasts"));
}

}  // namespace conclave
