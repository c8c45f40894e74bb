// The times at which the replicas of one group reconnect, from the periods in which they cannot reach their peers.
//
// A replica reconnects when such a period ends while it is cut off from a third of its group. If it reaches more peers,
// any quorum includes one of them. With stake or changing members, one peer counts. If its links still lose messages
// afterwards, and do so for good, its question can be lost, so it is told several times.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/options/time_window.hpp"
#include "core/roster.hpp"

namespace conclave {

class ReconnectionSchedule {
 public:
  static constexpr Duration kRepeatInterval = std::chrono::seconds(1);
  static constexpr std::int64_t kRepeatsMax = 8;

  explicit ReconnectionSchedule(const Group& group)
      : notable_(group.stake || group.plan ? 1 : (group.agents.count + 2) / 3) {}

  /// The replica cannot rely on its links with this many peers. A peer counts once for each cut.
  void add_cut(AgentId replica, TimeWindow period, std::int64_t peers) {
    if (peers == 0) return;
    std::map<Time, std::int64_t>& changes = replicas_[replica].changes;
    changes[period.from] += peers;
    if (period.until != kNever) changes[period.until] -= peers;
  }

  /// From this time on, the replica's links with this many peers lose at most this share of their messages.
  void add_lasting_loss(AgentId replica, Time from, std::int64_t peers, double share) {
    if (peers >= notable_) replicas_[replica].losses.push_back({from, share});
  }

  /// Returns ascending times.
  std::vector<Time> times_of(AgentId id) const {
    const auto replica = replicas_.find(id);
    if (replica == replicas_.end()) return {};

    std::set<Time> times;
    std::int64_t unheard = 0;
    for (const auto& [time, change] : replica->second.changes) {
      const std::int64_t notices = change < 0 && unheard >= notable_ ? 1 + repeats(replica->second, time) : 0;
      for (std::int64_t i = 0; i < notices; i++) times.insert(time + i * kRepeatInterval);
      unheard += change;
    }
    return {times.begin(), times.end()};
  }

 private:
  struct LastingLoss {
    Time from;
    double share;
  };
  struct Replica {
    std::map<Time, std::int64_t> changes;  ///< The number of unheard peers changes by so many at each time.
    std::vector<LastingLoss> losses;
  };

  /// The repeats after which it is unlikely that each question, or its answer, has been lost.
  static std::int64_t repeats(const Replica& replica, Time reconnected) {
    constexpr double kUnlikely = 1e-3;
    double arrives = 1;
    for (const LastingLoss& loss : replica.losses)
      if (loss.from <= reconnected) arrives *= 1 - loss.share;

    const double fails = 1 - arrives * arrives;
    std::int64_t count = 0;
    for (double all_fail = fails; all_fail > kUnlikely && count < kRepeatsMax; all_fail *= fails) count++;
    return count;
  }

  std::int64_t notable_;
  std::map<AgentId, Replica> replicas_;
};

}  // namespace conclave
