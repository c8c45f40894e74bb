// `outages`, `heal_at`, `over_time` and `stop_at`: what happens when must be possible in this order.

#include <fmt/format.h>

#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

void check_outage(const OutageSection& outage, const Value& written, Duration stop_at, Diagnostics& diagnostics) {
  if (outage.host && outage.link)
    diagnostics.error(place_of(written, "link"), "an outage is of a host or of a link, not of both",
                      "write two outages");
  if (!outage.host && !outage.link) diagnostics.error(written.at, "this outage names neither a host nor a link");
  if ((outage.host && outage.host->empty()) || (outage.link && outage.link->empty()))
    diagnostics.error(written.at, "the name of what is off is empty");
  if (outage.until && *outage.until <= outage.at)
    diagnostics.error(place_of(written, "until"),
                      fmt::format("over at {}, before it begins at {}", text(*outage.until), text(outage.at)));
  if (stop_at > Duration::zero() && outage.at >= stop_at)
    diagnostics.error(place_of(written, "at"),
                      fmt::format("begins at {}, when the run is over at {}", text(outage.at), text(stop_at)));
}

void check_steps(const OverTimeSection& steps, const Value& written, Duration stop_at, Diagnostics& diagnostics) {
  if (steps.after >= stop_at)
    return diagnostics.error(place_of(written, "after"),
                             fmt::format("begins at {}, when the run is over at {}", text(steps.after), text(stop_at)));
  const Duration least = (stop_at - steps.after) / OverTimeSection::kStepsMax;
  if (steps.every < least)
    diagnostics.error(place_of(written, "every"),
                      fmt::format("more than {} steps until `stop_at`", OverTimeSection::kStepsMax),
                      fmt::format("expected {} or more", text(least)));
}

}  // namespace

void check_times(Draft& draft) {
  const ScenarioSection& section = draft.section;
  const bool ends = section.stop_at > Duration::zero();  // reported if not
  if (ends && section.heal_at > section.stop_at)
    draft.diagnostics.error(
        place_of(draft.document, "heal_at"),
        fmt::format("heals at {}, when the run is over at {}", text(section.heal_at), text(section.stop_at)));
  const Value* steps = draft.document.find("stop_at") ? draft.document.find("over_time") : nullptr;
  if (ends && steps && steps->is_map() && section.over_time)
    check_steps(*section.over_time, *steps, section.stop_at, draft.diagnostics);
  for (const GroupSection& group : draft.scenario.groups)
    if (ends && group.workload && group.count > 0 && group.workload->start > section.stop_at)
      draft.diagnostics.error(place_of(draft.document, "stop_at"),
                              fmt::format("the workload of `{}` begins at {}, when the run is over at {}", group.name,
                                          text(group.workload->start), text(section.stop_at)));
  const Value* written = draft.document.find("outages");
  for (std::size_t i = 0; i < section.outages.size(); i++)
    if (written->items[i].is_map())
      check_outage(section.outages[i], written->items[i], section.stop_at, draft.diagnostics);
}

}  // namespace conclave
