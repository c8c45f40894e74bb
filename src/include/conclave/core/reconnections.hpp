// A real process notices when its connections to its peers are established again. The engine tells this to a replica
// that implements the interface below.
#pragma once

#include <vector>

#include "core/time.hpp"

namespace conclave {

class ReconnectionListener {
 public:
  /// It is called before the first step of each instance, if the replica has any reconnection. `times` are the
  /// ascending true times (core/clock.hpp) at which a cut from its peers ends. They stand for notifications by the
  /// transport, so a protocol may only set timers for them, as ReconnectionWatch does.
  virtual void set_reconnections(std::vector<Time> times) = 0;

 protected:
  ~ReconnectionListener() = default;
};

}  // namespace conclave
