// Lets a host of users' code name single timers during a run, because the keys of such timers are only serial numbers.
#pragma once

#include <string_view>

#include "core/ids.hpp"

namespace conclave {

class TimerLabels {
 public:
  /// It is null unless the run measures its waits. Only a run on one thread may use it.
  inline static TimerLabels* current = nullptr;

  /// The label changes no event.
  virtual void label(AgentId agent, TimerKey key, std::string_view text) = 0;

 protected:
  ~TimerLabels() = default;
};

}  // namespace conclave
