// A real process notices when its connections to its peers are established again. The engine tells this to a replica
// that implements the interface below.
#pragma once

#include <cstdint>

#include "core/protocol.hpp"

namespace conclave {

/// A listener must not give this name to a timer of its own.
inline constexpr std::uint32_t kReconnectionNotice = UINT32_MAX - 1;

class ReconnectionListener {
 public:
  /// It is called in place of a step, when a cut from the replica's peers has just ended. A replica that is down at
  /// that moment is not told, and a paused one is told when it resumes.
  virtual void on_reconnected(const View& view, Outbox& out) = 0;

 protected:
  ~ReconnectionListener() = default;
};

}  // namespace conclave
