// What SWIM promises.

#include "core/promises.hpp"
#include "words/membership/bounds.hpp"

namespace conclave {
namespace {

/// It allows for the crash of half the group.
Duration longest_swim_bound(const Value& resolved, std::uint32_t members) {
  SwimOptions options;
  Diagnostics reported_by_component;
  SwimOptions::params().read(resolved, &options, reported_by_component);
  return repair_bound(options, members, members / 2);
}

constexpr Promises kSwimPromises{.checks = "failure_detection, membership_accuracy",
                                 .longest_bound = longest_swim_bound};

const bool registered = declare_promises("swim", kSwimPromises) && declare_promises("swim_layer", kSwimPromises);

}  // namespace
}  // namespace conclave
