#include "words/consensus/timer_names.hpp"

#include <map>

#include "core/component.hpp"

namespace conclave {

namespace {

std::map<std::string_view, RetransmissionTimer>& retry_timers() {
  static std::map<std::string_view, RetransmissionTimer> by_protocol;
  return by_protocol;
}

const ParamTable* options_of(std::string_view protocol) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  return info ? &*info->params : nullptr;
}

}  // namespace

bool declare_retry_timer(std::string_view protocol, RetransmissionTimer timer) {
  return retry_timers().emplace(protocol, timer).second;
}

// The timer belongs to a table of options, so a protocol keeps it under another name.
const RetransmissionTimer* retry_timer_of(std::string_view protocol) {
  const ParamTable* options = options_of(protocol);
  for (const auto& [declared, timer] : retry_timers())
    if (options && options_of(declared) == options) return &timer;
  return nullptr;
}

}  // namespace conclave
