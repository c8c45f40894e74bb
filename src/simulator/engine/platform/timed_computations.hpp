// The computations that have cores of a constant speed to themselves. Their ends are known when they begin, so they
// need no activity of SimGrid, whose cost grows with the number of all activities.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "simulator/engine/world_request.hpp"

namespace conclave {

/// Invariant: the three indices have the same computations.
class TimedComputations {
 public:
  /// Requires a new ticket.
  void begin(const StartCompute& wanted, double core_speed, Time now);
  /// Removes a computation, and returns the request for what is left of it. Requires has().
  StartCompute take(Ticket ticket, Time now);

  bool empty() const { return running_.empty(); }
  bool has(Ticket ticket) const { return running_.contains(ticket); }
  /// The earliest end, or kNever.
  Time next_end() const { return by_end_.empty() ? kNever : by_end_.begin()->first; }
  /// The computation with that end. Requires one.
  Ticket next() const { return by_end_.begin()->second; }
  std::vector<Ticket> on_host(std::uint32_t host) const;

 private:
  struct Running {
    StartCompute wanted;
    double flops_per_second = 0;
    Time began;
    Time end;
  };

  std::map<Ticket, Running> running_;
  std::set<std::pair<Time, Ticket>> by_end_;
  std::set<std::pair<std::uint32_t, Ticket>> by_host_;
};

}  // namespace conclave
