// One sender's queues at the core links that are slower than its access link, with one queue for each zone.
//
// A copy in such a queue has not left its sender. So it crosses at the lowest of the rates that the core and the
// sender's link have at each moment, and whatever stops the sender loses it. All queues share the sender's limit:
// copies reserve their part of it in the order of sending.
#pragma once

#include <cstdint>
#include <map>
#include <span>

#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

/// The part of a limited link's rate that copies have reserved, as a step function of time.
class ReservedRates {
 public:
  struct Period {
    std::uint64_t bits_per_second;
    Time until;
  };

  Period at(Time time) const;
  /// Requires that `from` is before `until`.
  void add(Time from, Time until, std::uint64_t bits_per_second);
  /// Promises that no earlier time is asked for any more.
  void forget_before(Time time);
  /// The number of times at which the reserved rate changes.
  std::size_t steps() const { return steps_.size(); }

 private:
  using Steps = std::map<Time, std::uint64_t>;

  Steps::iterator split_at(Time time);
  void merge_with_previous(Steps::iterator step);

  Steps steps_;  ///< Each value applies from its time on. Neighbours differ, and the last one is 0.
};

class CoreQueues {
 public:
  /// A copy that has had its turn at the sender's access link.
  struct Copy {
    std::uint32_t zone;
    std::uint64_t bytes;
    Time turn_begins;
    Time turn_ends;
  };
  /// The rates of a copy's route.
  struct Route {
    LinkRate uplink;
    SerialisationRate core;              ///< The rate of the slowest core link at its best.
    std::span<const LinkRate> profiles;  ///< The rates of the core links that change.
    SerialisationRate downlink;          ///< The nominal rate of the receiver's link.
  };
  /// The times of a copy, without the latency of its route.
  struct Crossing {
    Time leaves;    ///< When its first bit leaves the sender.
    Time left;      ///< When its last bit does.
    Time received;  ///< When the receiver's link, if it is idle, has carried the copy.
  };

  /// When the queue for this zone is empty.
  Time free_at(std::uint32_t zone) const {
    const auto queue = free_at_.find(zone);
    return queue == free_at_.end() ? kStartOfRun : queue->second;
  }

  /// Queues a copy that occupies the core for `takes`, if no rate of its route ever changes. Returns when it leaves.
  Time pass_steadily(const Copy& copy, Duration takes);
  /// Queues any copy. Requires that copies come in the order of their turns.
  Crossing pass(const Copy& copy, const Route& route);

  /// Empties the queues, because the sender has stopped.
  void clear() { *this = {}; }

 private:
  /// A time in which a copy has one rate.
  struct Period {
    SerialisationRate rate;
    Time until;
    bool is_blocked = false;    ///< True if other copies have reserved the whole limit.
    bool is_contested = false;  ///< True if the copy's turn has not allowed for the limit, so it must reserve its rate.
  };

  Period period_at(Time time, const Copy& copy, const Route& route) const;
  Crossing cross(const Copy& copy, const Route& route, Time enters);

  std::map<std::uint32_t, Time> free_at_;  ///< The key is the zone.
  ReservedRates reserved_;
};

}  // namespace conclave
