// What is derived from a scenario before its run, and shared by all its variants.
#pragma once

#include <memory>

#include "simulator/engine/workload/workloads.hpp"

namespace conclave {

class DerivedOptions;
class NetworkEstimate;

struct SharedPlan {
  /// These two do not depend on faults or the seed.
  std::shared_ptr<const NetworkEstimate> estimate;
  std::shared_ptr<const DerivedOptions> options;
  /// A scenario whose variants have other seeds must not have a random workload.
  std::shared_ptr<const Workloads> workloads;
};

}  // namespace conclave
