#include "observe/consensus/lagging_replicas.hpp"

#include <algorithm>
#include <chrono>
#include <limits>

namespace conclave {

namespace {

/// A replica stays behind if it has been up, and has lacked a slot, for this long.
constexpr Duration kNotedLagLeast = std::chrono::seconds(1);

}  // namespace

void LaggingReplicas::on_checkpointed(const Event& event, std::uint64_t sequence) {
  if (sequence > reached(event.agent)) progress_[event.agent] = {sequence, event.time};
}

std::uint64_t LaggingReplicas::reached(AgentId replica) const {
  const Progress& progress = progress_[replica];
  return faults_.lost_state(replica, {progress.at + Duration(1), kNever}) ? 0 : progress.sequence;
}

/// While members change, a replica must belong to both configurations.
std::vector<AgentId> LaggingReplicas::live_members(const Group& group, Time end) const {
  const std::vector<ConfigurationPeriod> periods = changes_.periods(group);
  std::vector<AgentId> members;
  for (const AgentId id : group.agents) {
    const auto excludes = [&](const ConfigurationPeriod& period) {
      return period.window.until == kNever && period.stake.weight(group.agents.rank(id)) == 0;
    };
    if (faults_.live(id, end - Duration(1)) && std::ranges::none_of(periods, excludes)) members.push_back(id);
  }
  return members;
}

std::uint64_t LaggingReplicas::reached_by_all(const Group& group, Time end) const {
  std::uint64_t least = std::numeric_limits<std::uint64_t>::max();
  for (const AgentId id : live_members(group, end)) least = std::min(least, reached(id));
  return least;
}

std::optional<LaggingReplicas::Lag> LaggingReplicas::lag(const Group& group, std::span<const ExecutedSlot> slots,
                                                         Time end, bool settled) const {
  Lag found;
  auto longest = slots.end();
  for (const AgentId id : live_members(group, end)) {
    const auto missing = std::ranges::upper_bound(slots, reached(id), {}, &ExecutedSlot::sequence);
    if (missing == slots.end()) continue;
    if (!settled && end - std::max(missing->at, faults_.up_since(id, end - Duration(1))) < kNotedLagLeast) continue;
    found.replicas.push_back(id);
    if (missing >= longest) continue;
    longest = missing;
    found.last = id;
  }
  if (found.replicas.empty()) return std::nullopt;
  found.first_missing_slot = longest->sequence;
  for (; longest != slots.end(); ++longest) found.missing_requests += longest->requests;
  return found;
}

}  // namespace conclave
