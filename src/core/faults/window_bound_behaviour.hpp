// The base of behaviours that need no steps outside their window. A schedule of many short faults then costs time only
// for those in force (window_shortcut.hpp).
#pragma once

#include "core/behaviour.hpp"

namespace conclave {

/// Outside its window, such a behaviour sees only `Start`, `Restarted`, and its own timers and work. So it must pass
/// everything else on unchanged there, and remember nothing of it. It never replaces its inner protocol.
/// A behaviour that does not meet these conditions derives from Behaviour instead.
class WindowBoundBehaviour : public Behaviour {
 public:
  /// The period in which it needs every step. A gate decides during the run, and so must see them all.
  TimeWindow period_of_steps() const { return has_gate() ? TimeWindow() : window(); }

 protected:
  using Behaviour::Behaviour;
};

}  // namespace conclave
