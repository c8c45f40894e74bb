#include "simulator/run/advice/suspicion_timeouts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "core/groups/group_stack.hpp"
#include "core/units.hpp"

namespace conclave {

void add_sufficient_timeouts(const FinishedRun& run, const NetworkEstimate& estimate, Advisories& advisories) {
  const Metrics& metrics = run.result.metrics;
  if (metrics.messages_dropped[static_cast<std::size_t>(DropReason::loss)] > 0) return;

  for (Advisory& note : advisories.notes) {
    if (note.kind != "false_suspicions") continue;
    const auto group = std::ranges::find(run.scenario.groups, text_named(note.values, "group"), &GroupSection::name);
    if (group == run.scenario.groups.end()) continue;

    const Value* derived = estimate.options(group->name, group->protocol.name);
    const auto timeout = option_in<Duration>(derived, "timeout"), interval = option_in<Duration>(derived, "heartbeat");
    const Duration slowest = metrics.latency.most();
    if (!timeout || !interval || *interval + slowest <= *timeout) continue;

    // A short timeout shortens the default interval, which a longer one restores. Half of the result is a margin.
    const Duration plain = option_in<Duration>(&group->protocol.options, "heartbeat").value_or(*interval);
    const Duration needed = std::chrono::ceil<std::chrono::milliseconds>(2 * (std::max(plain, *interval) + slowest));
    note.text += fmt::format("; the slowest message took {}, so raise it to {}", rounded(slowest), text(needed));
    note.values.emplace_back("needed_ns", needed);
  }
}

}  // namespace conclave
