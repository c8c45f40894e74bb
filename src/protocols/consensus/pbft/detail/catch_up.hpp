// The state of a PBFT replica that replays the log of its peers. This type decides whom to ask, for how many batches,
// and when to give up. catch_up.cpp explains the protocol, sends the fetches and sets the timer.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

/// Guarantees that at most one peer is awaited for batches, that each failure moves on to the next peer, and that an
/// attempt ends after kFailuresMax fetches in a row without progress.
class PbftCatchUp {
 public:
  /// After this many fetches without progress, a replica waits for its resend timer, which backs off.
  static constexpr std::uint32_t kFailuresMax = 4;

  /// True between start() and stop().
  bool running() const { return running_; }
  /// True if the latest fetch has asked for batches, and not for decisions.
  bool awaits_batches() const { return attempt_.source != kNobody; }
  bool awaits_batches_from(AgentId peer) const { return awaits_batches() && peer == attempt_.source; }
  /// The number of batches that the next fetch names.
  std::size_t batches_wanted() const { return attempt_.batches; }
  /// The number of fetches that have timed out since the last progress.
  std::uint32_t timeouts() const { return attempt_.timeouts; }
  /// True if an answer has brought progress less than `period` ago, in this attempt or outside it.
  bool progressed_within(Duration period, Time now) const { return progressed_at_ && now - *progressed_at_ < period; }

  void start() {
    CONCLAVE_ASSERT(!running_);
    running_ = true;
  }
  /// Ends the attempt, if there is one.
  void stop() {
    running_ = false;
    attempt_ = {};
  }

  /// The next fetch asks all peers for decisions.
  void await_decisions() {
    CONCLAVE_ASSERT(running_);
    attempt_.source = kNobody;
  }
  /// The next fetch asks for batches. Returns the peer to ask, which is the same as before unless a fetch has failed.
  /// The primary's link carries the load, so it is asked only after two failures or if there is no other peer.
  AgentId await_batches(AgentRange replicas, AgentId self, AgentId primary, const PeerRotation& rotation) {
    CONCLAVE_ASSERT(running_ && replicas.count > 1);
    const bool spares_primary = attempt_.failures < 2 && replicas.count > 2;
    for (;; sources_tried_++) {
      const AgentId peer = replicas[(replicas.rank(self) + rotation.at(sources_tried_)) % replicas.count];
      if (peer != self && !(spares_primary && peer == primary)) return attempt_.source = peer;
    }
  }

  /// Batches, decisions or a state have let the replica advance. This can also happen while no attempt runs.
  void note_progress(Time now) {
    progressed_at_ = now;
    attempt_.failures = attempt_.timeouts = 0;
  }
  /// The awaited peer has sent `count` batches that helped. The next fetch names twice as many, but at most `most`.
  void note_batches(std::size_t count, std::size_t most) {
    CONCLAVE_ASSERT(awaits_batches());
    attempt_.batches = std::min(2 * count, most);
  }
  /// A fetch has timed out, or its answer has not helped. Returns false if the replica must stop.
  [[nodiscard]] bool note_failure(bool timed_out) {
    CONCLAVE_ASSERT(running_ && attempt_.failures < kFailuresMax);
    sources_tried_++;
    if (timed_out) {  // The answer may have been too large for the connection.
      attempt_.timeouts++;
      attempt_.batches = std::max<std::size_t>(attempt_.batches / 4, 1);
    }
    return ++attempt_.failures < kFailuresMax;
  }

 private:
  /// These fields have their initial values while no attempt runs.
  struct Attempt {
    /// The peer whose batches the replica awaits, or kNobody.
    AgentId source = kNobody;
    /// The fetches in a row that have brought no progress.
    std::uint32_t failures = 0;
    std::uint32_t timeouts = 0;
    std::size_t batches = 4;
  };

  bool running_ = false;
  Attempt attempt_;
  std::optional<Time> progressed_at_;
  /// The position in the rotation of peers. It outlasts an attempt, so the next one does not return to a silent peer.
  std::uint64_t sources_tried_ = 0;
};

}  // namespace conclave
