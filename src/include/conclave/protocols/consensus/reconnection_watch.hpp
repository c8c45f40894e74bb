// Decides when a replica that was cut off asks its peers for the latest slot. Under load, their next messages show what
// it has missed, but an idle group is silent. So after a reconnection, the replica asks once when it has come to rest.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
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

  /// Takes the times of ReconnectionListener::set_reconnections().
  void set_times(std::vector<Time> times) { times_ = std::move(times); }
  /// Sets the timer for the next reconnection. Call it at a start and at a restart.
  void await_next(const View& view, Outbox& out);
  /// Returns true if the replica must ask now. `height` is its last executed slot, and it is idle if it knows of
  /// nothing left to do.
  bool on_timer(const View& view, std::uint64_t height, bool is_idle, Outbox& out);

 private:
  TimerKey timer_;
  std::vector<Time> times_;
  Time awaited_{};
  /// The height at the previous expiry. It is empty before the awaited reconnection.
  std::optional<std::uint64_t> height_;
};

}  // namespace conclave
