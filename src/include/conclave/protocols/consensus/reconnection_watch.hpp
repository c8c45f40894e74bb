// Decides when a replica that was cut off asks its peers for the latest slot. Under load, their next messages show what
// it has missed, but an idle group is silent. So after a reconnection, the replica asks once when it has come to rest.
//
// When a period of loss ends, all replicas reconnect at once, so each asks only a sample of its peers. A quorum knows
// the latest slot, so a sample that grows with the logarithm of the group misses it with a negligible probability.
//
// A replica derives from ReconnectionListener to learn of a reconnection, and passes its on_reconnected() to this type.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "core/reconnections.hpp"

namespace conclave {

class ReconnectionWatch {
 public:
  /// A replica is at rest if it is idle, and has made no progress for this long.
  static constexpr Duration kRest = std::chrono::milliseconds(250);

  /// The protocol passes the expiries of `timer` to on_timer().
  explicit ReconnectionWatch(TimerKey timer) : timer_(timer) {}

  /// Begins the wait for the rest. `height` is the replica's last executed slot.
  void on_reconnected(std::uint64_t height, Outbox& out);
  /// Returns true if the replica must ask now. It is idle if it knows of nothing left to do.
  bool on_timer(std::uint64_t height, bool is_idle, Outbox& out);

  /// True if the sample is the whole group. That is so for a small group, and with stake or changing members, because a
  /// quorum can then consist of a few replicas.
  static bool asks_all(const View& view);
  /// Sends the question to the `leaders` and to a sample of the peers, which is another one each time.
  void ask(const View& view, const RecordPtr& question, std::vector<AgentId> leaders, Outbox& out);
  /// Returns true once after each ask(), so that a replica can act on only one of the answers.
  bool take_answer() { return std::exchange(awaits_answer_, false); }

 private:
  TimerKey timer_;
  std::uint64_t height_ = 0;  ///< The height when the timer was set.
  std::uint64_t peers_asked_ = 0;
  bool awaits_answer_ = false;
};

}  // namespace conclave
