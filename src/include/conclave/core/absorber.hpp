// Vote batching, an optional interface for protocols. In all-to-all voting, nearly every message only increments a
// count. A protocol that derives from both Absorber and Protocol receives such votes in batches, each reduced to a
// Ballot. Other protocols receive every message through step().
//
// Only the windowed executor batches votes. It leaves out agents with a layer, a behaviour, a disk, their own clock or
// a host outage. protocols/consensus/tendermint/tendermint.cpp is an example.
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <span>

#include "core/protocol.hpp"

namespace conclave {

/// A vote, reduced to its sender and the id of the value that it supports.
struct Ballot {
  AgentId from;
  std::uint32_t tally;
};

/// Returns an id for a value that is voted on, unique within this process. Returns 0 once the ids are exhausted.
inline std::uint32_t new_tally() {
  static std::atomic<std::uint64_t> tallies{0};
  const std::uint64_t number = ++tallies;
  return number <= std::numeric_limits<std::uint32_t>::max() ? static_cast<std::uint32_t>(number) : 0;
}

class Absorber {
 public:
  /// Returns the id of the value that the message votes for, or 0 if receivers must read the message. Called after
  /// step() has handled it. The id comes from new_tally(). All receivers must know it, and the sender must not use it
  /// for another vote.
  virtual std::uint32_t tally_of(const Message& message) const = 0;

  /// Counts a prefix of the batch, and returns its length. It may include only ballots for which step() would append no
  /// effect, spend no time, and use neither the clock nor random numbers. The next ballot goes through step(). Called
  /// only if verifying a signature takes no simulated time.
  virtual std::size_t absorb(std::span<const Ballot> run) = 0;

 protected:
  Absorber() = default;
  ~Absorber() = default;
  Absorber(const Absorber&) = default;
  Absorber& operator=(const Absorber&) = default;
};

}  // namespace conclave
