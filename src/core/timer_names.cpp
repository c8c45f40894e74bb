#include "core/timer_names.hpp"

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<std::vector<TimerName>>& declared_timer_names() {
  static ComponentFacts<std::vector<TimerName>> all;
  return all;
}

}  // namespace

bool declare_timers(std::string_view component, std::vector<TimerName> timers) {
  declared_timer_names().replace(component, std::move(timers));
  return true;
}

const TimerName* find_timer_name(std::string_view component, std::uint32_t key_name) {
  const std::string_view kind = find_component(ProtocolKind::kName, component) ? ProtocolKind::kName : LayerKind::kName;
  const std::vector<TimerName>* timers = declared_timer_names().find(kind, component);
  if (!timers) return nullptr;

  auto found = std::ranges::find(*timers, key_name, &TimerName::key_name);
  if (found == timers->end()) found = std::ranges::find(*timers, kOtherTimers, &TimerName::key_name);
  return found == timers->end() ? nullptr : &*found;
}

}  // namespace conclave
