// Chooses the replica for each request of a client that sends to one replica at a time.
//
// The client takes turns among the nearest replicas that it does not avoid. It avoids a replica that has let a request
// time out. That replica is used again once it has replied to any request and a waiting time has passed. The time
// doubles with each timeout, so a replica that replies but censors requests costs less and less. If only a leader
// replies, its reply counts for its followers, which would otherwise be avoided for the rest of the run.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/stake.hpp"
#include "core/time.hpp"

namespace conclave {

class ReplicaChoice {
 public:
  /// `distances` is by rank, and not empty. Clients with different values of `first_turn` begin at different replicas.
  ReplicaChoice(std::vector<Duration> distances, std::uint64_t first_turn, Duration retry);

  /// Replicas without weight come last from now on. `members` must outlive this object.
  void prefer_members(const Stake& members);
  /// The rank of the replica for a request.
  std::uint32_t next();
  /// Like next(), but passes over replicas that have more requests than another. `open` counts them by rank.
  std::uint32_t least_loaded(const std::vector<std::uint32_t>& open);
  /// True if the last choice was among several replicas, and is still valid.
  bool takes_turns() const { return nearest_.size() > 1; }
  /// The ranks of the `count` nearest replicas that are not avoided, or of all of them, in ascending order.
  std::vector<std::uint32_t> several(std::uint64_t count);
  /// The replica has let a request time out. If all replicas have, the client avoids only this one.
  void avoid(std::uint32_t rank, Time now);
  /// The replica has sent a reply.
  void heard(std::uint32_t rank, Time now);
  /// A leader has sent a reply that stands for all replicas.
  void heard_from_all(Time now);

 private:
  struct Timeouts {
    std::uint32_t count = 0;
    Time avoided_until{};
  };

  std::vector<std::uint32_t> usable() const;
  Duration distance(std::uint32_t rank) const;

  const std::vector<Duration> distances_;
  const Duration retry_;
  const Stake* members_ = nullptr;
  std::uint64_t turn_;
  /// Whether the client avoids each replica, by rank.
  std::vector<bool> avoided_;
  std::uint32_t avoided_count_ = 0;
  /// The timeouts of each replica that has had one, by rank.
  std::map<std::uint32_t, Timeouts> timeouts_;
  /// The ranks of the nearest replicas that are not avoided. It is empty if it must be computed again.
  std::vector<std::uint32_t> nearest_;
};

}  // namespace conclave
