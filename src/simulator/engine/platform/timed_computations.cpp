#include "simulator/engine/platform/timed_computations.hpp"

#include <algorithm>
#include <cmath>

#include "core/assert.hpp"

namespace conclave {

void TimedComputations::begin(const StartCompute& wanted, double core_speed, Time now) {
  CONCLAVE_ASSERT(!has(wanted.ticket) && core_speed > 0);
  const double speed = core_speed * wanted.threads;
  const double takes_ns = static_cast<double>(wanted.flops) / speed * 1e9;
  const bool ends = takes_ns < static_cast<double>((kFarFuture - now).count());
  const Time end = ends ? now + Duration(std::llround(takes_ns)) : kNever;

  running_.emplace(wanted.ticket, Running{wanted, speed, now, end});
  by_end_.emplace(end, wanted.ticket);
  by_host_.emplace(wanted.host, wanted.ticket);
}

StartCompute TimedComputations::take(Ticket ticket, Time now) {
  CONCLAVE_ASSERT(has(ticket));
  const Running running = running_.extract(ticket).mapped();
  by_end_.erase({running.end, ticket});
  by_host_.erase({running.wanted.host, ticket});

  StartCompute rest = running.wanted;
  const double done = std::clamp(seconds(now - running.began) * running.flops_per_second + 0.5, 0.0, 1.8e19);
  rest.flops = now >= running.end ? 0 : rest.flops - std::min(rest.flops, static_cast<std::uint64_t>(done));
  return rest;
}

std::vector<Ticket> TimedComputations::on_host(std::uint32_t host) const {
  std::vector<Ticket> tickets;
  for (auto each = by_host_.lower_bound({host, 0}); each != by_host_.end() && each->first == host; ++each)
    tickets.push_back(each->second);
  return tickets;
}

}  // namespace conclave
