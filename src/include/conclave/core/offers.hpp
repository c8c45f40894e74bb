// When a workload offers its requests. Work counts from these times: the `requested` event comes later at a busy agent,
// and never while its host is off.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>

#include "core/estimate.hpp"
#include "core/faults/downtime.hpp"

namespace conclave {

struct RecordedTokens;

/// The workload of one agent; the agents of a group can differ. Requests are numbered from 1, and several can have the
/// same time. It borrows from the estimate that made it.
struct OfferSchedule {
  Time start{};
  Duration every{};
  /// The number of requests. If `times` lists them, only the first of those after the end of the run is counted.
  std::uint64_t requests = 0;
  std::uint32_t payload = 0;               ///< the size in bytes of each request that `sizes` does not list
  std::span<const Time> times{};           ///< the times of all requests; empty if they follow from `start` and `every`
  std::span<const std::uint32_t> sizes{};  ///< the sizes of the requests in bytes
  Time until{};                            ///< the end of the period that the group's workload declares

  Time at(std::uint64_t number) const {
    if (times.empty()) return start + repeated(every, number - 1);
    return number - 1 < times.size() ? times[number - 1] : kFarFuture;
  }
  std::uint32_t payload_bytes(std::uint64_t number) const {
    return number - 1 < sizes.size() ? sizes[number - 1] : payload;
  }
  /// The number of requests that are offered before this time.
  std::uint64_t before(Time time) const {
    if (!times.empty())
      return static_cast<std::uint64_t>(std::lower_bound(times.begin(), times.end(), time) - times.begin());
    if (time <= start) return 0;
    if (every == Duration::zero()) return requests;
    return std::min(requests, static_cast<std::uint64_t>((time - start - Duration(1)) / every) + 1);
  }
  /// A burst means "as fast as the agent can", so the wait for the agent is not part of a request's latency.
  bool burst() const { return times.empty() && requests > 1 && every <= std::chrono::microseconds(1); }
  /// The start of the latency of a request that the agent took up at this time.
  Time counts_from(std::uint64_t number, Time taken_up) const {
    return burst() || number == 0 || number > requests ? taken_up : std::min(taken_up, at(number));
  }
  /// The requests after `number` and before `end` that were offered while the agent was crashed or its host was off.
  std::uint64_t lost(std::span<const Downtime> downtimes, std::uint64_t number, Time end) const {
    std::uint64_t count = 0;
    for (const Downtime& downtime : downtimes) {
      if (downtime.cause == Downtime::Cause::pause) continue;
      const std::uint64_t first = std::max(number, before(downtime.window.from));
      number = std::max(first, before(std::min(downtime.window.until, end)));
      count += number - first;
    }
    return count;
  }
};

/// The workload of a whole group, for deriving options. Only last_offer() depends on the seed. Thread-safe.
/// A step of a profile or a row of a replay that comes after the end of the run does not count.
class OfferedLoad {
 public:
  virtual ~OfferedLoad() = default;
  /// The most requests that the group is offered in any window of this length. For random arrivals it is the mean plus
  /// three standard deviations.
  virtual std::uint64_t most_within(Duration window) const = 0;
  /// The most requests that a single agent is offered in any window of this length.
  virtual std::uint64_t most_for_one_agent(Duration window) const = 0;
  virtual std::uint64_t mean_payload_bytes() const = 0;
  virtual Time last_offer() const = 0;
  /// True if the workload models arrival times, so that a client should issue each request as it arrives.
  virtual bool open_loop() const = 0;
  /// The token counts of one agent's requests; see core/work/offered_tokens.hpp.
  virtual std::span<const RecordedTokens> tokens(std::uint32_t rank) const;
  /// The time from the start of the workload to the end of the run, in which a backlog can form. It is negative if the
  /// workload offers nothing by then.
  virtual Duration time_until_end() const { return kLongestDuration; }
};

/// Returns an agent's schedule. It has no requests if the agent has no workload, or if the estimate is not the
/// engine's.
inline OfferSchedule offer_schedule(const NetworkEstimate& estimate, AgentId id) {
  return estimate.offers(id);
}

/// Returns the load of a whole group, or null if it has no requests or the estimate is not the engine's.
inline const OfferedLoad* offered_load(const NetworkEstimate& estimate, AgentRange group) {
  return group.count > 0 ? estimate.load(group.first) : nullptr;
}

}  // namespace conclave
