// What SWIM promises.

#include "core/promises.hpp"
#include "words/membership/bounds.hpp"

namespace conclave {
namespace {

SwimOptions promised_swim_options(const Value& resolved) {
  SwimOptions options;
  Diagnostics reported_by_component;
  SwimOptions::params().read(resolved, &options, reported_by_component);
  return options;
}

/// It leaves out the repairs, because the outcome keeps the run going while one is pending.
Duration swim_bound_for_faults(const Value& resolved, std::uint32_t members, std::uint32_t faulty) {
  return detection_bound(promised_swim_options(resolved), members, faulty);
}

constexpr Promises kSwimPromises{.checks = "failure_detection, membership_accuracy",
                                 .bound_for_faults = swim_bound_for_faults};

const bool registered = declare_promises("swim", kSwimPromises) && declare_promises("swim_layer", kSwimPromises);

}  // namespace
}  // namespace conclave
