// Decides when a replica that was cut off asks its peers for the latest slot. Under load, their next messages show what
// it has missed, but an idle group is silent. So after a reconnection, the replica asks once when it has come to rest.
//
// A replica derives from ReconnectionListener to learn of a reconnection, and passes its on_reconnected() to this type.
#pragma once

#include <chrono>
#include <cstdint>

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

 private:
  TimerKey timer_;
  std::uint64_t height_ = 0;  ///< The height when the timer was set.
};

}  // namespace conclave
