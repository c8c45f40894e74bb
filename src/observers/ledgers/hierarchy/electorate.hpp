// The electors of a hierarchy. Without enough of them there is no root, which excuses whatever only a root can do.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

struct Electorate {
  AgentRange agents;
  std::uint32_t needed;  ///< The number that can elect a root: a majority for a lease, and otherwise one.

  /// Returns nothing if the group's protocol has no option `electors`.
  static std::optional<Electorate> of(const Group& group, const NetworkEstimate& estimate) {
    const Value* options = estimate.options(group.name, group.protocol);
    if (!options || !options->find("electors")) return std::nullopt;

    const Value* election = options->find("election");
    const std::uint32_t electors =
        std::min(group.agents.count, option_in<std::uint32_t>(options, "electors").value_or(3));
    return Electorate{{group.agents.first, electors}, !election || election->text == "lease" ? electors / 2 + 1 : 1};
  }

  /// Returns the time from which enough electors are up, if each is up from `up_from(elector)` on.
  Time enough_from(const auto& up_from) const {
    std::vector<Time> times;
    times.reserve(agents.count);
    for (const AgentId elector : agents) times.push_back(up_from(elector));
    std::ranges::sort(times);
    return times.at(needed - 1);
  }

  /// The longest period before `end` in which too few electors were up; empty if there is none.
  TimeWindow longest_shortage(const FaultTimeline& faults, Time end) const {
    std::map<Time, std::int64_t> changes;  // the changes of the number of electors that are down
    for (const AgentId elector : agents) {
      Time counted_until = kStartOfRun;  // its downtimes can overlap
      for (const Downtime& downtime : faults.downtimes(elector)) {
        const TimeWindow rest{std::max(downtime.window.from, counted_until), std::min(downtime.window.until, end)};
        if (rest.until <= rest.from) continue;
        changes[rest.from]++;
        changes[rest.until]--;
        counted_until = rest.until;
      }
    }

    TimeWindow longest{kStartOfRun, kStartOfRun};
    std::optional<Time> since;
    std::int64_t down = 0;
    for (const auto& [at, change] : changes) {
      if (since && at - *since > longest.until - longest.from) longest = {*since, at};
      down += change;
      since = agents.count - down < needed ? std::optional(since.value_or(at)) : std::nullopt;
    }
    return longest;
  }
};

}  // namespace conclave
