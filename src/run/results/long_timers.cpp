#include "run/results/long_timers.hpp"

#include <fmt/format.h>

#include <vector>

#include "core/join_text.hpp"
#include "core/units.hpp"
#include "engine/derived_timers.hpp"

namespace conclave {

std::optional<Advisory> long_timers_warning(const Scenario& scenario, const Value& derived) {
  const Value *before = scenario.resolved.find("agents"), *after = derived.find("agents");
  if (!before || !after) return std::nullopt;
  std::vector<std::string> found, paths;
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    for (const DerivedTimer& timer :
         derived_timers(&before->items.at(i), after->items.at(i), "agents." + scenario.groups[i].name))
      if (timer.value >= scenario.stop_at) {
        found.push_back(fmt::format("`{}` is {}", timer.path, text(timer.value)));
        paths.push_back(timer.path);
      }
  if (found.empty()) return std::nullopt;
  return Advisory("timers_outlast_run",
                  fmt::format("derived timers cannot expire before `stop_at` ({}): {}; raise `stop_at`, or set them",
                              text(scenario.stop_at), join_text(found, ", ")),
                  {{"options", paths}, {"stop_at_ns", scenario.stop_at}});
}

}  // namespace conclave
