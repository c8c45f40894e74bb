#include "scenario/faults/switched_off.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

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

/// An option of that name that a user's behaviour adds by itself can mean anything.
bool has_common_probability(const ComponentInfo& behaviour) {
  const std::vector<std::string> own = behaviour.params->names(), common = message_params<MessageOptions>().names();
  return behaviour.built_in || std::ranges::mismatch(common, own).in1 == common.end();
}

}  // namespace

bool is_switched_off(const BehaviourCatalog::Chosen& behaviour) {
  return meets_off_condition(BehaviourKind::kName, behaviour.name, behaviour.options) ||
         (is_stated_zero<Probability>(behaviour.options.find("probability")) &&
          has_common_probability(*find_component(BehaviourKind::kName, behaviour.name)));
}

bool is_switched_off(const LinkCatalog::Chosen& rule) {
  return meets_off_condition(LinkKind::kName, rule.name, rule.options);
}

bool has_zero_length(const Value& entry) {
  return entry.is_map() && is_stated_zero<Duration>(entry.find("lasts"));
}

}  // namespace conclave
