// The random choices that all generators of schedules share.
#pragma once

#include <cstdint>
#include <vector>

#include "core/random.hpp"
#include "tools/explorer/adversary.hpp"

namespace conclave {

/// A probability in percent.
using Chance = std::uint64_t;

class Sampler {
 public:
  /// Borrows the stream.
  explicit Sampler(Random& random) : random_(random) {}

  bool chance(Chance percent) { return random_.below(100) < percent; }
  /// Returns a random element. Requires that there is one.
  template <class T>
  const T& any(const std::vector<T>& list) {
    return list[random_.below(list.size())];
  }
  /// Returns a random agent of the set. Requires that there is one.
  AgentId member_of(AgentSet among);
  /// Returns a random subset that is not empty. It is mostly one agent, all but one or all, because quorums differ by
  /// one agent.
  AgentSet some(AgentSet among);
  /// Returns as many Byzantine agents as the fault model admits, including those that are `chosen` already.
  AgentSet most_byzantine(const Adversary& adversary, AgentSet chosen = 0);

 protected:
  Random& random_;
};

}  // namespace conclave
