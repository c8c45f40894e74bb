#include "run/long_timers.hpp"

#include <fmt/format.h>

#include <string_view>
#include <vector>

#include "core/derivation.hpp"
#include "core/params.hpp"
#include "core/units.hpp"

namespace conclave {
namespace {

/// Nothing waits for these options: they limit a backoff, or end an activity.
bool is_upper_limit(std::string_view option) {
  return option.ends_with("_max") || option == "cap" || option == "until";
}

/// `loaded` is the same section before derivation, or null.
void find_long_timers(const Value* loaded, const Value& derived, const std::string& path, Duration run,
                      std::vector<std::string>& found) {
  for (const Value::Entry& option : derived.entries) {
    const Value* before = loaded && loaded->is_map() ? loaded->find(option.key) : nullptr;
    if (before && same_value(*before, option.value)) continue;
    const std::string name = fmt::format("{}.{}", path, option.key);
    if (option.value.is_map()) find_long_timers(before, option.value, name, run, found);
    if (!option.value.is_scalar() || is_upper_limit(option.key)) continue;
    Diagnostics not_a_duration;
    if (const auto timer = ParamType<Duration>::read(option.value, not_a_duration); timer && *timer >= run)
      found.push_back(fmt::format("`{}` is {}", name, text(*timer)));
  }
}

}  // namespace

std::optional<std::string> long_timers_warning(const Scenario& scenario, const Value& derived) {
  const Value *before = scenario.resolved.find("agents"), *after = derived.find("agents");
  if (!before || !after) return std::nullopt;
  std::vector<std::string> found;
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    find_long_timers(&before->items.at(i), after->items.at(i), "agents." + scenario.groups[i].name, scenario.stop_at,
                     found);
  if (found.empty()) return std::nullopt;
  return fmt::format("derived timers cannot expire before `stop_at` ({}): {}; raise `stop_at`, or set them",
                     text(scenario.stop_at), fmt::join(found, ", "));
}

}  // namespace conclave
