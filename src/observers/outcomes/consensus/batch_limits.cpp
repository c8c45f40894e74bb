#include "observers/outcomes/consensus/batch_limits.hpp"

#include <fmt/format.h>

#include "core/options/timers_to_keep.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/outcomes/consensus/timer_costs.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

namespace {

std::string timers_of_group(const NetworkEstimate& estimate, const Group& group) {
  return timers_to_keep(replica_traits(group), estimate.options(group.name, group.protocol));
}

}  // namespace

void BatchLimits::observe(const Event& event, const BatchLimitChanged& change) {
  const Group& group = roster_.group_of(event.agent);
  if (!configured_option<ByteCount>(estimate_, group, "batch_bytes")) return;  // The replica is part of a layer.

  Reduction& reduction =
      groups_.try_emplace(group.agents.first, Reduction{.from = event.time, .smallest = change}).first->second;
  if (change.bytes < reduction.smallest.bytes) reduction.smallest = change;
  reduction.last_change_at = event.time;
  reduction.replicas.insert(event.agent);
  if (change.bytes < change.usual_bytes)
    reduction.still_reduced.insert(event.agent);
  else
    reduction.still_reduced.erase(event.agent);
}

std::vector<Advisory> BatchLimits::notes() const {
  std::vector<Advisory> notes;
  for (const auto& [first, reduction] : groups_) {
    const BatchLimitChanged& smallest = reduction.smallest;
    const std::string option = timer_path(roster_.group_of(first), "batch_bytes");
    const std::string period = fmt::format(
        "from {} {}", rounded(reduction.from - kStartOfRun),
        reduction.still_reduced.empty() ? "until " + rounded(reduction.last_change_at - kStartOfRun) : "on");
    const std::string replicas = counted(reduction.replicas.size(), "replica"), size = rounded_bytes(smallest.bytes),
                      usual = rounded_bytes(smallest.usual_bytes);

    NamedValues values{{"option", option},
                       {"value_bytes", smallest.bytes},
                       {"usual_bytes", smallest.usual_bytes},
                       {"from_ns", reduction.from}};
    if (reduction.still_reduced.empty()) values.emplace_back("until_ns", reduction.last_change_at);

    if (smallest.applied)
      notes.emplace_back("batches_reduced",
                         fmt::format("{}, {} limited batches to as little as {} instead of {}, after a timeout on a "
                                     "slow or lossy link",
                                     period, replicas, size, usual),
                         values);
    else
      notes.emplace_back(
          "batches_not_reduced",
          fmt::format(
              "{}, {} timed out on a slow or lossy link that suits batches of about {}, but `{}` is fixed at {}",
              period, replicas, size, option, usual),
          values);
    notes.back().text += timers_of_group(estimate_, roster_.group_of(first));
  }
  return notes;
}

RunCauses BatchLimits::causes() const {
  RunCauses causes;
  for (const auto& [first, reduction] : groups_) {
    const Group& group = roster_.group_of(first);
    causes.push_back(
        {fmt::format("replicas timed out on slow or lossy links; if these can carry the load, set `{}` to {} or less{}",
                     timer_path(group, "batch_bytes"), rounded_bytes(reduction.smallest.bytes),
                     timers_of_group(estimate_, group)),
         RunCause::setting});
  }
  return causes;
}

}  // namespace conclave
