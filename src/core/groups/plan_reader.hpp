// For a layer that must tell the elements of its stack apart. Faults, disks, clocks and executors add layers of their
// own, so the `layer` of a key means something else for each agent.
#pragma once

#include "core/groups/stack.hpp"

namespace conclave {

/// A layer may derive from this class too.
class PlanReader {
 public:
  /// It is called once, before the layer's first step. The element `plan.layers[i]` has the depth i + 1.
  virtual void read_plan(const StackPlan& plan) = 0;

 protected:
  ~PlanReader() = default;
};

}  // namespace conclave
