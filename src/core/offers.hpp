// When a workload offers its requests. Work counts from these times: the `requested` event comes later at a busy agent,
// and never while its host is off.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>

#include "core/downtime.hpp"
#include "core/estimate.hpp"

namespace conclave {

/// The workload of one agent. Requests are numbered from 1.
struct OfferSchedule {
  Time start{};
  Duration every{};
  std::uint64_t requests = 0;

  Time at(std::uint64_t number) const { return start + repeated(every, number - 1); }
  /// The number of requests that are offered before this time.
  std::uint64_t before(Time time) const {
    if (time <= start) return 0;
    if (every == Duration::zero()) return requests;
    return std::min(requests, static_cast<std::uint64_t>((time - start - Duration(1)) / every) + 1);
  }
  /// A burst means "as fast as the agent can", so the wait for the agent is not part of a request's latency.
  bool burst() const { return requests > 1 && every <= std::chrono::microseconds(1); }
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

/// The engine's NetworkEstimate also implements this interface.
class OfferSchedules {
 public:
  virtual ~OfferSchedules() = default;
  virtual OfferSchedule offers(AgentId id) const = 0;
};

/// Has no requests if the agent has no workload, or if the estimate is not the engine's.
inline OfferSchedule offer_schedule(const NetworkEstimate& estimate, AgentId id) {
  const auto* schedules = dynamic_cast<const OfferSchedules*>(&estimate);
  return schedules ? schedules->offers(id) : OfferSchedule{};
}

}  // namespace conclave
